import { machinesIn, provisionerIn } from "../../lib/contracts/provisioner-format";
import { type Block, blocksOf, listOf, resourcesOf, type Template } from "../../client/stacks/template";
import { type OwnHost, setting } from "../aws/account/own-hosts";
import type { Evaluate } from "./expressions";

/** Place and user of an SSH login. */
export interface DeclaredLogin {
  readonly host: string;
  readonly port: number;
  readonly user: string;
}

/** The hosts that the clusters of a stack make nodes. */
export interface DeclaredHosts {
  /** Masters come first. */
  readonly hosts: readonly Omit<OwnHost, "address">[];
  /** Their jump hosts, unless these are among the hosts. */
  readonly bastions: readonly DeclaredLogin[];
  /** Resources of the hosts whose login or settings are known only after a deployment. */
  readonly unknown: readonly string[];
}

/** The uploaded script that makes a host a node, in the command that runs it. */
const ADOPT_HOST = /\S*\/bin\/adopt-host(?= )/;

/** The resource that makes a host a node, with the values that it has in the stack. */
interface Setup extends DeclaredLogin {
  readonly name: string;
  readonly settings: string;
  readonly bastion?: DeclaredLogin;
}

/** Finds the hosts of all `HostCluster`s in a stack. */
export async function declaredHosts(stack: Template, evaluate: Evaluate): Promise<DeclaredHosts> {
  const resources = adoptionsIn(stack);
  const read = await readSetups(resources, evaluate);
  const setups = read.filter((setup) => setup !== undefined);
  const bastions = setups.flatMap(({ bastion }) => bastion ?? []);
  const hosts = setups.map((setup) => {
    const { name, host, port, user, settings } = setup;
    const jumps = bastions.filter((bastion) => isSamePlace(bastion, setup));
    const users = [...new Set([user, ...jumps.map((bastion) => bastion.user)])];
    const masterAddress = masterAddressOf(setup, setups);
    return { name, host, port, users, isBastion: jumps.length > 0, masterAddress, settings };
  });
  const others = bastions.filter((bastion) => !setups.some((setup) => isSamePlace(bastion, setup)));
  return {
    hosts: hosts.sort(
      (a, b) => Number(a.masterAddress === undefined) - Number(b.masterAddress === undefined),
    ),
    bastions: [...new Map(others.map((login) => [JSON.stringify(login), login])).values()],
    unknown: resources.filter((_, index) => read[index] === undefined).map(({ address }) => address),
  };
}

/** The logins and settings of those hosts, as the stack has them. */
export function hostTexts(stack: Template): unknown[] {
  return adoptionsIn(stack).flatMap((one) => Object.values(textsOf(one)));
}

/**
 * Replaces the script that sets up hosts as nodes. They install nothing, so they are not checked.
 *
 * @param stack is changed
 */
export function adoptHostsWith(script: string, stack: Template): void {
  for (const { command } of adoptionsIn(stack)) {
    const inline = listOf(command.inline)
      .map(String)
      .filter((line) => !line.includes("/bin/check-host "))
      .map((line) => line.replace(ADOPT_HOST, script));
    Object.assign(command, { inline });
  }
}

interface Adoption {
  readonly address: string;
  readonly provisioners: readonly Block[];
  /** The provisioner that runs the script. */
  readonly command: Block;
}

function adoptionsIn(stack: Template): Adoption[] {
  return resourcesOf(stack, "null_resource").flatMap(({ address, args }) => {
    const provisioners = blocksOf(args.provisioner).flatMap((one) => Object.values(one).flatMap(blocksOf));
    const command = provisioners.find(({ inline }) => ADOPT_HOST.test(listOf(inline).join("\n")));
    return command === undefined ? [] : [{ address, provisioners, command }];
  });
}

async function readSetups(
  adoptions: readonly Adoption[],
  evaluate: Evaluate,
): Promise<(Setup | undefined)[]> {
  const texts = adoptions.map(textsOf);
  // hosts share most expressions, and Terraform is started for each
  const distinct = [...new Set(texts.flatMap((one) => Object.values(one)))];
  const evaluated = await evaluate(distinct);
  return texts.map((one) => {
    const values = Object.entries(one).map(([key, text]) => [key, evaluated[distinct.indexOf(text)]]);
    if (values.some(([, value]) => value === undefined)) return undefined;
    return setupOf(Object.fromEntries(values) as Record<keyof typeof one, string>);
  });
}

function textsOf({ provisioners, command }: Adoption) {
  const [connection = {}] = blocksOf(command.connection);
  const { host, port, user, bastion_host = "", bastion_port = port, bastion_user = user } = connection;
  const localProvisioners = provisioners.flatMap(
    ({ environment = {} }) => provisionerIn(environment as Block, "template") ?? [],
  );
  const name = localProvisioners.flatMap(machinesIn)[0]?.name ?? host;
  const settings = provisioners.find(({ destination }) => String(destination).endsWith(".env"))?.content;
  return { host, port, user, bastion_host, bastion_port, bastion_user, name, settings };
}

function setupOf(values: Record<keyof ReturnType<typeof textsOf>, string>): Setup {
  const login = (host: string, port: string, user: string) => ({
    host: host.toLowerCase(),
    port: Number(port),
    user,
  });
  const { host, port, user, bastion_host, bastion_port, bastion_user, name, settings } = values;
  return {
    ...login(host, port, user),
    name,
    settings,
    bastion: bastion_host === "" ? undefined : login(bastion_host, bastion_port, bastion_user),
  };
}

/** Each host has the addresses of all masters but itself, in their order. */
function masterAddressOf(setup: Setup, all: readonly Setup[]): string | undefined {
  const numberOf = ({ settings }: Setup) => Number(setting(settings, "MASTER_ID") ?? Infinity);
  const clusterOf = ({ settings }: Setup) => setting(settings, "CLUSTER_NAME");
  if (numberOf(setup) === Infinity) return undefined;
  const other = all.find((one) => one !== setup && clusterOf(one) === clusterOf(setup));
  if (other === undefined) return setup.host;
  const index = numberOf(setup) - (numberOf(other) < numberOf(setup) ? 2 : 1);
  return setting(other.settings, "WEAVE_PEERS")?.split(" ")[index]?.toLowerCase() ?? setup.host;
}

function isSamePlace(one: DeclaredLogin, other: DeclaredLogin): boolean {
  return one.host === other.host && one.port === other.port;
}
