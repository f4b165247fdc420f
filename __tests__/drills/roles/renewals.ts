/** Drills in which programs keep their roles. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Session } from "../../../simulation/lab/iam";
import { within } from "../../../simulation/lab/within";
import { mustSucceed, runScript } from "../lab-cluster";
import { CLIENTS, VOLUME } from "./declared";
import { command, type RoleStack, SESSION_SEC } from "./role-stack";
import type { S3Request } from "./s3-server";

/** Waits until the endpoint must refuse a session. */
export function untilExpired({ expires }: Session): Promise<void> {
  return sleep(Math.max(0, expires + 1000 - Date.now()));
}

/** The requests of the processes that keep writing to a bucket. */
export function writesTo({ s3 }: RoleStack, bucket: string): S3Request[] {
  return s3.allowed.filter((one) => one.bucket === bucket && one.key.startsWith("process-"));
}

/** Waits for another request of each SDK. None may have restarted, which it does after any error, or have sent bad credentials. */
export async function clientsGoOn(stack: RoleStack, isAwaited?: (one: S3Request) => boolean): Promise<void> {
  const since = Date.now();
  for (const [bucket, service] of Object.entries(CLIENTS)) {
    await within(SESSION_SEC, `a request of ${service}`, async () =>
      expect(writesTo(stack, bucket).some(isAwaited ?? (({ time }) => time > since))).toBe(true),
    );
    const processes = new Set(writesTo(stack, bucket).map(({ key }) => key));
    expect([...processes]).toHaveLength(Number(stack.cluster.declared[service]));
  }
  // The drills use curl for the requests that must be refused.
  expect(stack.s3.refused.filter((line) => !line.includes("by curl/"))).toEqual([]);
}

export async function outliveFirstCredentials(
  stack: RoleStack,
  report: (figure: string) => void,
): Promise<void> {
  const sessionsOf = (bucket: string) => [...new Set(writesTo(stack, bucket).map(({ session }) => session))];
  for (const bucket of Object.keys(CLIENTS)) await untilExpired(sessionsOf(bucket)[0] as Session);
  await clientsGoOn(stack);
  for (const bucket of Object.keys(CLIENTS)) {
    expect(sessionsOf(bucket).length).toBeGreaterThan(1);
    report(`${bucket} has used ${sessionsOf(bucket).length} sessions`);
  }
}

/** The leader stays off until all credentials from its time have expired. */
export async function loseLeader(stack: RoleStack): Promise<void> {
  const { cluster } = stack;
  const { master } = await cluster.leading();
  await cluster.whileTasksGoOn(async () => {
    await master.pullPlug();
    await sleep(SESSION_SEC * 1000);
    await clientsGoOn(stack);
    await cluster.untilServing(master);
  });
  await master.switchOn();
  await cluster.untilHealthy();
}

export async function restartAgentPrograms(stack: RoleStack): Promise<void> {
  for (const agent of stack.cluster.agents)
    await mustSucceed(agent, "systemctl", "restart", "mesos-network", "mesos-agent");
  const earlier = new Set(stack.iam.sessions);
  await clientsGoOn(stack, ({ session }) => !earlier.has(session));
  await stack.cluster.untilServing();
}

/** S3 confirms restic's first data only after its credentials have expired. The process that holds the lock must still store the backup. */
export async function backUpSlowly(stack: RoleStack): Promise<void> {
  const { s3 } = stack;
  const { length } = s3.allowed;
  await inVolume(stack, "echo saved >note");
  s3.delay = async ({ method, key, session }) => {
    if (method !== "PUT" || !key.startsWith("data/")) return;
    s3.delay = undefined;
    await untilExpired(session);
  };
  await command(stack, `run backup-${VOLUME}`);

  const changes = s3.allowed
    .slice(length)
    .filter(({ method, key }) => /^(PUT|DELETE) (locks|snapshots)\//.test(`${method} ${key}`));
  // The commands that list and delete backups take locks of their own.
  const stored = changes.findIndex(({ key }) => key.startsWith("snapshots/"));
  expect(stored).toBeGreaterThan(0);
  const [lock, snapshot, unlock] = changes.slice(stored - 1) as [S3Request, S3Request, S3Request];
  expect(snapshot.method).toBe("PUT");
  expect(snapshot.time).toBeGreaterThan(lock.session.expires);
  expect(unlock).toMatchObject({ method: "DELETE", key: lock.key });
}

/** This computer has no credentials, and cannot reach the bucket. */
export async function restore(stack: RoleStack): Promise<void> {
  await inVolume(stack, "echo later >note");
  await command(stack, `restore ${VOLUME} --auto-approve`);
  expect(await inVolume(stack, "cat note")).toBe("saved\n");
}

async function inVolume({ cluster }: RoleStack, script: string): Promise<string> {
  const { machine } = await cluster.taskOf("neighbour");
  return runScript(machine, `cd /var/lib/cdktf-mesos-volumes/*/${VOLUME}/data && ${script}`);
}
