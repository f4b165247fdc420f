import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { machineLogin } from "../../../client/cluster/ssh/login";
import {
  acceptKey,
  expectedKeys,
  expireRecord,
  type HostKey,
  isOnAws,
  ownersOf,
  recordedKeys,
} from "../../../client/cluster/ssh/records";
import { confirm } from "../../deploy/apply";
import { COMMAND, print, warn } from "../../../client/terminal/print";
import { type Machine, machineAt, machinesOf, namedMachine, refusedMachine } from "./machines";
import { kindOf, shownKeys } from "./shown-keys";

interface AcceptOptions {
  /** With `SHA256:`. */
  readonly fingerprint?: string;
  readonly address?: { readonly host: string; readonly port: string };
}

/**
 * Records the key of one machine, or of all. If that fails for one, the exit code is 2.
 *
 * @throws Error if there is no such machine
 */
export async function acceptHostKeys(name: string | undefined, options: AcceptOptions): Promise<void> {
  for (const machine of await chosenMachines(name, options)) {
    await accept(machine, options.fingerprint).catch(({ message }: Error) => {
      warn(message);
      process.exitCode = 2;
    });
  }
}

/**
 * Records the keys with these fingerprints, and asks about any other key that has changed. It leaves it to the next login to report a
 * machine that does not answer, and to record the key of one that is new.
 *
 * @throws Error if a changed key is not confirmed, or no machine has one of the fingerprints
 */
export async function acceptChangedKeys(
  declared: DeployedCluster,
  fingerprints: readonly string[],
): Promise<void> {
  const unused = new Set(fingerprints);
  const problems: string[] = [];
  for (const machine of machinesOf(declared)) {
    const recorded = expectedKeys(machineLogin(machine.cluster, machine.host));
    const keys: HostKey[] = [];
    try {
      for (const key of shownKeys(machine, recorded)) {
        keys.push(key);
        if (fingerprints.length === 0 || fingerprints.includes(key.fingerprint)) break;
      }
    } catch (error) {
      problems.push((error as Error).message);
    }
    const named = keys.find(({ fingerprint }) => fingerprints.includes(fingerprint));
    const key = named ?? keys[0];
    if (key === undefined) continue;
    unused.delete(key.fingerprint);
    const isRecorded = recorded.some(({ base64 }) => base64 === keys[0]?.base64);
    if (!isRecorded && (named || recorded.length > 0))
      await replaceKey(machine, recorded, key, named !== undefined);
  }
  if (unused.size > 0)
    throw new Error(
      [
        `--fingerprint must be that of a host, got ${[...unused].join(", ")}, which none has shown`,
        ...problems,
      ].join("\n"),
    );
}

async function chosenMachines(
  name: string | undefined,
  { fingerprint, address }: AcceptOptions,
): Promise<Machine[]> {
  if (name === undefined) {
    if (fingerprint ?? address) throw new Error("--fingerprint and --address are for one machine; name it");
    return machinesOf(await cluster());
  }
  if (address !== undefined) return [machineAt(name, address.host, address.port)];
  const refused = refusedMachine(name);
  if (refused === undefined) return [namedMachine(await cluster(), name)];
  return [{ ...refused, cluster: await withKeyAgents(refused.cluster) }];
}

async function accept(machine: Machine, fingerprint: string | undefined): Promise<void> {
  const login = machineLogin(machine.cluster, machine.host);
  const [{ record }, recorded] = [login, expectedKeys(login)];
  const key = keyOf(machine, recorded, fingerprint);
  if (isKnown(machine, recorded, key, fingerprint !== undefined)) {
    if (recordedKeys(record).length > 0) expireRecord(record);
    else acceptKey(login, key);
    return print(`${machine.name} has the recorded host key, ${key.fingerprint}`);
  }
  await replaceKey(machine, recorded, key, fingerprint !== undefined);
  if (recorded.length > 0 && !isOnAws(record))
    print(`If you have reinstalled a host of the cluster, set it up again with: npx ${COMMAND} recover`);
}

/** @throws Error unless the user has named the key, or confirms it */
async function replaceKey(
  machine: Machine,
  recorded: readonly HostKey[],
  key: HostKey,
  isNamed: boolean,
): Promise<void> {
  const login = machineLogin(machine.cluster, machine.host);
  comparison(machine, recorded, key).forEach(print);
  if (!isNamed) {
    howToCheck(login.record, key).forEach(print);
    await confirmKey();
  }
  acceptKey(login, key);
  print(`The key of ${machine.name} is recorded on this computer.`);
}

/** @throws Error unless the machine has a key with this fingerprint, if one is given */
function keyOf(machine: Machine, recorded: readonly HostKey[], fingerprint: string | undefined): HostKey {
  const others: string[] = [];
  for (const key of shownKeys(machine, recorded)) {
    if (fingerprint === undefined || key.fingerprint === fingerprint) return key;
    others.push(described(key));
  }
  throw new Error(
    `${machine.name} must have ${fingerprint ?? "a key of Ed25519, ECDSA or RSA"}, got ${others.join(", ") || "none"}; ` +
      "the record is unchanged. Another machine may have its address, or somebody intercepts your connection",
  );
}

/** A key that the user has named may be recorded, while the one that ssh asks for has changed. */
function isKnown(machine: Machine, recorded: readonly HostKey[], key: HostKey, isNamed: boolean): boolean {
  const isRecorded = ({ base64 }: HostKey) => recorded.some((one) => one.base64 === base64);
  return isRecorded(key) && (!isNamed || isRecorded(keyOf(machine, recorded, undefined)));
}

function comparison({ name, cluster, host }: Machine, recorded: readonly HostKey[], key: HostKey): string[] {
  const { address, port, record } = machineLogin(cluster, host);
  const alike = recorded.filter(({ type }) => type === key.type);
  return [
    `${name} at ${address}, port ${port}, has ${recorded.length > 0 ? "a new host key" : "no record yet"}.`,
    ...(alike.length > 0 ? alike : recorded).map((one) => `  old: ${described(one)}`),
    `  new: ${described(key)}`,
    ...ownersOf(key)
      .filter((owner) => owner !== record)
      .map(
        (owner) =>
          `This key is also recorded for ${owner}. If the two have exchanged their addresses, correct those.`,
      ),
  ];
}

function howToCheck(record: string, key: HostKey): string[] {
  const onAws = [
    "AWS also shows the keys that were created at a boot. Run this with the cluster's region and account:",
    `  aws ec2 get-console-output --latest --output text --instance-id ${record} | grep SHA256:`,
  ];
  return [
    "",
    "Deploys send your secrets to the holder of this key. To check it, run this in the machine's console, and not over SSH:",
    `  ssh-keygen -lf /etc/ssh/ssh_host_${kindOf(key)}_key.pub`,
    ...(isOnAws(record) ? onAws : []),
  ];
}

async function confirmKey(): Promise<void> {
  if (!process.stdin.isTTY)
    throw new Error(
      "there is no terminal in which to confirm the key; check it, and pass it with --fingerprint",
    );
  await confirm("Does the machine show the new fingerprint?", {}, new AbortController().signal).catch(() => {
    throw new Error("not confirmed, so the record is unchanged");
  });
}

function described(key: HostKey): string {
  return `${key.fingerprint} (${(kindOf(key) ?? key.type).toUpperCase()})`;
}
