/** Warns of settings that name Docker's networks or its host, which do not exist on a cluster. */
import { readdirSync, statSync } from "node:fs";
import { BlockList, isIPv4 } from "node:net";
import { join } from "node:path";
import { attempt } from "../../contracts/attempt";
import { LARGEST_FILE_KIB } from "../reading/budget";
import type { Project } from "../reading/model";
import { own, type Path } from "../reading/tree";
import { readableText } from "./images";
import type { ComposeService } from "./service";

/** An IPv4 network or address. */
interface ListedNetwork {
  readonly address: string;
  /** Absent for a single address. */
  readonly prefix?: number;
}

/** A text with settings of a service, and its key. */
interface Setting {
  readonly path: Path;
  readonly text: string;
  /** Whether its name shows that it lists the addresses which the service trusts. */
  readonly isTrust?: boolean;
}

/** Docker takes its networks from these. It rarely gets to 172.31.0.0/16, which is the default network on AWS. */
const DOCKER_POOL = "172.16.0.0/13 172.24.0.0/14 172.28.0.0/15 172.30.0.0/16";
const PRIVATE = "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16";

const NETWORK = /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3})(?:\/(3[0-2]|[12]?\d))?(?!\.?\w)/g;
const TRUST = /trust.{0,8}prox|prox.{0,8}(?:trust|ips?$|allow)|real.?ip|forwarded|known.?(?:prox|net)/i;
const DOCKER_HOST = /(?<![\w.-])(?:(?:host|gateway)\.docker\.internal|172\.17\.0\.1)(?![\w.-]|\/\d)/g;

const SETTINGS_FILE = /^Caddyfile|\.(?:conf|cfg|ini|toml|ya?ml|template|xml|php|py)$/;
/** In a mounted folder. The search only gives advice, so it may miss a file. */
const MOST_FILES = 20;

/** @param taskRange the network in which the tasks and the routers have their addresses */
export function reportDockerAddresses(
  services: readonly ComposeService[],
  project: Project,
  taskRange: string,
): void {
  const subnets = subnetsOf(project);
  for (const service of services) {
    for (const setting of [...settingsOf(service), ...filesOf(service, project)]) {
      const problem =
        networkProblem(setting, subnets, taskRange) ?? addressProblem(setting, subnets, service);
      if (problem !== undefined) service.warn(setting.path, problem);
    }
  }
}

/** A list of networks that lacks the cluster's. */
function networkProblem({ text, isTrust }: Setting, subnets: string, taskRange: string): string | undefined {
  const [tasks] = networksIn(taskRange) as [Required<ListedNetwork>];
  const listed = networksIn(text).filter(({ prefix }) => isTrust || prefix !== undefined);
  if (listed.length === 0 || within(listed.filter(({ prefix = 32 }) => prefix <= tasks.prefix))(tasks))
    return undefined;
  // After "like", no value of .env is taken for a part of the range.
  const fix = `the router and the tasks have addresses like "${taskRange}", the cluster's weave.ipRange; add that network`;
  if (listed.some(within(networksIn(`${DOCKER_POOL} ${subnets}`))))
    return `names Docker's networks, but ${fix}`;
  return isTrust && listed.some(within(networksIn(PRIVATE))) ? `trusts other proxies, but ${fix}` : undefined;
}

/** An address of Docker's host, or one that the file has given to a container. */
function addressProblem(
  { path, text, isTrust }: Setting,
  subnets: string,
  { keys }: ComposeService,
): string | undefined {
  if (isTrust || /allowed|no_proxy/i.test(String(path[1]))) return undefined;
  const isListed = (host: string) => keys.extra_hosts?.some((line) => line.startsWith(`${host}=`));
  if (text.match(DOCKER_HOST)?.some((host) => !isListed(host)))
    return "names Docker's host, which a task does not have, so connections to it fail; use the name of a service, or the address of that computer";
  const addresses = networksIn(text).filter(({ prefix }) => prefix === undefined);
  return addresses.some(within(networksIn(subnets)))
    ? "names an address in a subnet of the file, which no task gets, so connections to it fail; use the name of the service"
    : undefined;
}

function settingsOf({ variables, words, keys }: ComposeService): Setting[] {
  return [
    ...variables.map(([name, text]) => ({ path: ["environment", name], text, isTrust: TRUST.test(name) })),
    { path: [keys.command ? "command" : "entrypoint"], text: words.join(" ") },
    { path: ["extra_hosts"], text: (keys.extra_hosts ?? []).map((line) => line.split("=")[1]).join(" ") },
  ];
}

function filesOf({ keys }: ComposeService, project: Project): Setting[] {
  const binds = (keys.volumes ?? []).flatMap(({ isRelative, source }, index) =>
    isRelative && source ? textsAt(source).map((text) => ({ path: ["volumes", index], text })) : [],
  );
  const configs = (keys.configs ?? []).flatMap(({ source }, index) => {
    const { file, content = "" } = own(project.configs, source) ?? {};
    return (file ? textsAt(file) : [content]).map((text) => ({ path: ["configs", index], text }));
  });
  return [...binds, ...configs].map(({ path, text }) => ({ path, text: text.replace(/(^|\s)#.*/g, "$1") }));
}

/** The text of a file, or those of the settings directly in a folder. */
function textsAt(source: string): string[] {
  const names = attempt(() => readdirSync(source))?.filter(
    (name) => SETTINGS_FILE.test(name) && !name.includes("compose"),
  );
  return (names?.slice(0, MOST_FILES).map((name) => join(source, name)) ?? [source])
    .filter((file) => attempt(() => statSync(file).size <= LARGEST_FILE_KIB * 1024))
    .map((file) => readableText([file]));
}

/** The subnets that the file gives its networks. With other drivers, they are those of a real network. */
function subnetsOf({ networks = {} }: Project): string {
  const virtual = Object.values(networks).filter(({ driver }) => !/vlan/.test(JSON.stringify(driver ?? "")));
  return JSON.stringify(virtual.map(({ ipam }) => ipam));
}

function networksIn(text: string): ListedNetwork[] {
  return [...text.matchAll(NETWORK)].flatMap(([, address = "", prefix]) =>
    isIPv4(address) ? { address, prefix: prefix === undefined ? undefined : Number(prefix) } : [],
  );
}

function within(networks: readonly ListedNetwork[]): (one: ListedNetwork) => boolean {
  const list = new BlockList();
  for (const { address, prefix = 32 } of networks) list.addSubnet(address, prefix);
  return ({ address }) => list.check(address);
}
