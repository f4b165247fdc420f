import type { ClusterOptions } from "./cluster-options";
import type { HostsPlan, Workload } from "./cluster-plan";
import { cheapestType, guessNotes } from "./machine-size";
import { isPrivate, PRIVATE_NETWORKS, publicAddress } from "./own-address";
import { type Login, loginTo, type SshTarget, sshTarget, visit, type Visit } from "./ssh-login";
import type { Surroundings } from "./surroundings";

const FIREWALL =
  "warning: the deploy installs a firewall that closes all ports but those of SSH and the cluster. Other services on a host " +
  "can then no longer be reached. To keep them, set firewall: false in main.ts.";

const NO_ADDRESS =
  "Your address could not be found, so the page is closed to the internet. Put your address in place of the private networks in main.ts.";

const GUESSED_KEY =
  "warning: you have several keys, and no login has confirmed this choice. Check privateKeyFile in main.ts.";

const PROXIES =
  "Your ssh uses a ProxyCommand or several jump hosts, but deploys can use only one jump host for all. Set ssh.bastionHost in main.ts.";

/**
 * Plans a cluster of the user's machines. They may be unreachable.
 *
 * @throws Error if a host is named twice, or a login can never work
 */
export async function planHosts(
  options: ClusterOptions,
  workload: Workload,
  around: Surroundings,
): Promise<HostsPlan> {
  const targets = await Promise.all((options.host ?? []).map((one) => sshTarget(one, options.key, around)));
  refuseTwins(targets);
  const { isPublic } = workload;
  const needsAddress = (!isPublic || workload.ports === "private") && options.address === undefined;
  const visits = await Promise.all(
    targets.map(async (one): Promise<Visit> =>
      needsAddress || one.keys.length > 1 ? visit(one, around) : { key: one.keys[0] },
    ),
  );
  const logins = targets.map((one, index) => loginTo(one, visits[index] as Visit));
  const masterCount = logins.length < 3 ? 1 : 3;
  const plan = { kind: "hosts", logins, masterCount, isPublic, addresses: options.address } as const;
  if (logins.length === 0) {
    const todos = [
      `In main.ts, put in your machines, your user and your key${needsAddress ? ", and your own address" : ""}.`,
    ];
    return { ...plan, notes: [requirements(workload), ...guessNotes(workload), FIREWALL], todos };
  }
  const bastion = await bastionOf(targets, around);
  const addresses = needsAddress ? await ownNetworks(targets, visits, around) : options.address;
  const todos = new Set([...logins, bastion].flatMap((one) => one?.todo ?? []));
  if (needsAddress && addresses === undefined) todos.add(NO_ADDRESS);
  if (bastion === undefined && targets.some(({ hasProxy }) => hasProxy)) todos.add(PROXIES);
  const roles = logins.map(
    ({ user, host, port, privateKeyFile }, index) =>
      `${host} becomes ${index < masterCount ? "master and agent" : "an agent"}. Deploys log in as ${user} on port ${port}, with ${privateKeyFile}.`,
  );
  const isGuess = targets.some(({ keys }, index) => keys.length > 1 && !visits[index]?.isAccepted);
  const notes = [
    ...roles,
    ...(isGuess ? [GUESSED_KEY] : []),
    requirements(workload),
    ...guessNotes(workload),
    outages(logins.length),
    FIREWALL,
  ];
  return { ...plan, bastion, addresses: addresses ?? PRIVATE_NETWORKS, notes, todos: [...todos] };
}

/** Weave has the same port on all hosts, so another port of SSH is not enough. */
function refuseTwins(targets: readonly SshTarget[]): void {
  const twin = targets.map(({ host }) => host).find((host, index, all) => all.indexOf(host) < index);
  if (twin === undefined) return;
  throw new Error(
    `each --host must have an address of its own, got ${JSON.stringify(twin)} twice; name it once`,
  );
}

/** The jump host, if all hosts have the same one. */
async function bastionOf(targets: readonly SshTarget[], around: Surroundings): Promise<Login | undefined> {
  const jump = targets[0]?.jump;
  if (jump === undefined || targets.some((one) => JSON.stringify(one.jump) !== JSON.stringify(jump)))
    return undefined;
  const target = await sshTarget(jump, undefined, around);
  if (target.hasProxy) return undefined;
  const mustChoose = target.keys.length > 1 && target.keys.some(({ held }) => held !== undefined);
  return loginTo(target, mustChoose ? await visit(target, around) : { key: target.keys[0] });
}

/** Only a host knows for sure from where the user comes. */
async function ownNetworks(
  targets: readonly SshTarget[],
  visits: readonly Visit[],
  around: Surroundings,
): Promise<string[] | undefined> {
  // A host that sees its own loopback is reached through a tunnel, which the browser does not use.
  const seen = visits.flatMap(({ client }) =>
    client === undefined || client.startsWith("127.") ? [] : `${client}/32`,
  );
  if (seen.length > 0) return [...new Set(seen)];
  return targets.every(({ host }) => isPrivate(host)) ? PRIVATE_NETWORKS : publicAddress(around);
}

function requirements({ needs }: Workload): string {
  const gib = cheapestType({ ...needs, cpus: 0 }).memoryMiB / 1024;
  const cpus = Math.ceil(needs.cpus);
  return `A host needs Debian or Ubuntu for x86-64, and sudo without a password. We estimate that all services together need one with at least ${cpus} vCPU and ${gib} GiB.`;
}

function outages(hosts: number): string {
  if (hosts === 1)
    return "With one machine, all services are down while it reboots or is broken. Keep backups elsewhere.";
  return hosts === 2
    ? "While the first host is down, so are the services with data, and no task starts or restarts."
    : "The cluster survives the loss of one host, but services with data run only on the first.";
}
