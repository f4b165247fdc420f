import { type AgentKey, keysIn, userAgents } from "../../client/ssh-keys/user-agents";
import { shellWord } from "../../lib/contracts/shell-word";
import type { Costs } from "../../lib/guard/costs";
import { type ClusterOptions, keyPairName, regionName } from "./cluster-options";
import type { AwsPlan, Workload } from "./cluster-plan";
import { agentKey, keyFile, keysAmong, projectKey, type ProjectKey } from "./key-file";
import {
  cheapestType,
  DEFAULT_REGION,
  guessNotes,
  machineCosts,
  type MachineType,
  minimalCosts,
} from "./machine-size";
import { publicAddress } from "./own-address";
import { answerTo, type Surroundings } from "./surroundings";

const OUTAGES =
  "With one machine, all services are down while it reboots for updates at night, and from a failure until you replace it. " +
  "Its address and its volume are kept.";

/**
 * Chooses one machine on AWS. On a terminal, it asks for the options that are missing.
 *
 * @throws Error if the key can never be used
 */
export async function planAws(
  options: ClusterOptions,
  workload: Workload,
  around: Surroundings,
): Promise<AwsPlan> {
  const access = await planAccess(options, "myAddresses", around);
  const { region } = access;
  const machine = cheapestType(workload.needs, region);
  const tooSmall = "No machine is large enough for all services. In main.ts, set agentCount and agentType.";
  return {
    ...access,
    masterType: machine.type,
    isPublic: workload.isPublic,
    notes: [
      ...machineNotes(machine, region, workload),
      freePlanNote(machine, region, workload),
      ...guessNotes(workload),
      OUTAGES,
    ],
    todos: machine.fits ? access.todos : [...access.todos, tooSmall],
  };
}

/** The same for the README's program, whose machines are given. */
export async function planMinimal(options: ClusterOptions, around: Surroundings): Promise<AwsPlan> {
  const access = await planAccess(options, "adminCidrs", around);
  const notes = [
    "The cluster is 1 master and 3 agents, each a t3.small, with one task.",
    costNote(minimalCosts(access.region)),
  ];
  return { ...access, isMinimal: true, isPublic: false, notes };
}

/**
 * Finds the region, the key and the user's address.
 *
 * @param addressName the name under which main.ts has the address
 */
async function planAccess(
  options: ClusterOptions,
  addressName: string,
  around: Surroundings,
): Promise<Omit<AwsPlan, "isPublic" | "notes">> {
  // Scripts get the same project everywhere. Only a question proposes the region of the shell.
  const usual = (around.ask && (around.env.AWS_REGION || around.env.AWS_DEFAULT_REGION)) || DEFAULT_REGION;
  const region = options.region ?? (await answerTo("AWS region", usual, regionName, around));
  const keyName =
    options.keyPair ??
    (await answerTo(`Name of your key pair in ${region}, or of a new one`, undefined, keyPairName, around));
  const key = await privateKey(options.key, keyName, region, around);
  // Without a key pair, the user must edit main.ts anyway.
  const addresses =
    options.address ?? (keyName !== undefined || around.ask ? await publicAddress(around) : undefined);
  const missing = Object.entries({ keyName, privateKeyFile: key, [addressName]: addresses }).flatMap(
    ([name, value]) => (value === undefined ? name : []),
  );
  const todos = [
    missing.length > 0 ? `In main.ts, put in your own values for: ${missing.join(", ")}.` : undefined,
    key?.todo,
  ].filter((todo) => todo !== undefined);
  return { kind: "aws", region, keyName, addresses, privateKeyFile: key?.privateKeyFile, todos };
}

async function privateKey(
  given: string | undefined,
  keyName: string | undefined,
  region: string,
  around: Surroundings,
): Promise<ProjectKey | undefined> {
  const create = (word: string) =>
    `mkdir -p ~/.ssh && (umask 077; set -C; aws ec2 create-key-pair --region ${region} --key-name ${shellWord(keyName ?? "my-key-pair")} ` +
    `--key-type ed25519 --query KeyMaterial --output text >${word})`;
  const held = userAgents(around.env).flatMap(keysIn);
  const read = (file: string) => projectKey(keyFile(file, held), create);
  if (given !== undefined) return read(given);
  if (keyName === undefined) return undefined;
  const base = `~/.ssh/${keyName.replace(/[^\w .@+-]/g, "-")}`;
  const [found] = keysAmong([`${base}.pem`, base].map((file) => keyFile(file, held)));
  const inAgent = found === undefined ? await keyOfPair(keyName, region, held, around) : undefined;
  if (inAgent !== undefined) return projectKey(agentKey(inAgent), create);
  const proposal = found?.file ?? `${base}.pem`;
  const checked = (file: string) => (read(file), file);
  return read(await answerTo("File with its private key", proposal, checked, around));
}

function freePlanNote({ type, onFreePlan }: MachineType, region: string, { volumeGiB }: Workload): string {
  if (onFreePlan === type) return "AWS's free plan allows this type.";
  if (onFreePlan === undefined)
    return `AWS's free plan allows no machine of this size in ${region}, so your account needs the paid plan.`;
  const { monthly } = machineCosts(onFreePlan, region, volumeGiB);
  return `AWS's free plan does not allow this type. On that plan, set masterType in main.ts to "${onFreePlan}", for $${monthly.toFixed(0)} a month.`;
}

/** The key of a key pair among those of agents. If the AWS CLI cannot tell, it is the one with the pair's name. */
async function keyOfPair(
  keyName: string,
  region: string,
  held: readonly AgentKey[],
  { run }: Surroundings,
): Promise<AgentKey | undefined> {
  if (held.length === 0) return undefined;
  const { stdout } = await run("aws", [
    ...["ec2", "describe-key-pairs", "--region", region, `--key-names=${keyName}`],
    ...["--include-public-key", "--output", "text"],
  ]);
  return held.find(({ blob, comment }) =>
    stdout === "" ? comment === keyName : stdout.includes(blob.toString("base64")),
  );
}

function machineNotes(
  { type, cpus, memoryMiB }: MachineType,
  region: string,
  { volumeGiB }: Workload,
): string[] {
  return [
    `The cluster is one ${type} with ${cpus} vCPU and ${memoryMiB / 1024} GiB.`,
    costNote(machineCosts(type, region, volumeGiB)),
  ];
}

function costNote({ region, monthly, parts, unknown }: Costs): string {
  const list = parts
    .map((part) => `${part.name} ${part.monthly === undefined ? "(unknown)" : `$${part.monthly.toFixed(2)}`}`)
    .join(", ");
  return unknown.length === parts.length
    ? `We know no prices for ${region}; check that region's name.`
    : `It costs ${unknown.length > 0 ? "at least " : ""}$${monthly.toFixed(0)} a month in ${region}, without traffic and taxes: ${list}.`;
}
