/** The drills that every old cluster must pass. They know the migration only by its commands. */
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import type { Drill } from "../harness";
import { mustSucceed } from "../lab-cluster";
import type { OldCluster } from "./old-cluster";

export const DEPLOY = ["deploy", "--auto-approve"];

/** How one cluster gets today's code, and what it has stored. */
export interface Migration<Subject extends OldCluster> {
  /** The first word of the names of its drills. */
  readonly prefix: string;
  /** Gives the project the code of this work tree, without a deploy. */
  readonly install: (subject: Subject) => unknown;
  /** Runs more commands that must work before the migration. */
  readonly beforehand?: (subject: Subject) => Promise<unknown>;
  /** The drill that migrates. */
  readonly migrate: { readonly title: string; readonly play: (subject: Subject) => Promise<unknown> };
  /** Fails unless the cluster has all that was written before the migration. */
  readonly requireRows: (subject: Subject) => Promise<unknown>;
}

/** The drills `PREFIX-gate`, `PREFIX-commands`, `PREFIX-migrate` and `PREFIX-again`. */
export function migrationDrills<Subject extends OldCluster>({
  prefix,
  install,
  beforehand,
  migrate,
  requireRows,
}: Migration<Subject>): Drill<Subject>[] {
  return [
    {
      name: `${prefix}-gate`,
      title: "cdktf deploy of this version stops, changes nothing, and names the command",
      play: async (subject) => {
        await install(subject);
        await changingNothing(subject, () => requireRefusal(subject));
      },
    },
    {
      name: `${prefix}-commands`,
      title: "the commands for emergencies work before the migration",
      after: [`${prefix}-gate`],
      play: async (subject) => {
        await changingNothing(subject, async () => {
          await subject.command(["status"]);
          expect(await subject.command(["ssh", "master-1", "--", "echo", "logged in"])).toContain(
            "logged in",
          );
          await beforehand?.(subject);
        });
        await requireRows(subject);
      },
    },
    {
      name: `${prefix}-migrate`,
      title: migrate.title,
      after: [`${prefix}-gate`],
      lasting: true,
      play: async (subject) => {
        const before = await passwordsOf(subject);
        await migrate.play(subject);
        await requireMigrated(subject);
        await requireRows(subject);
        expect(await passwordsOf(subject)).toEqual(before);
      },
    },
    {
      name: `${prefix}-again`,
      title: "a second deploy changes nothing, also with cdktf",
      after: [`${prefix}-migrate`],
      play: (subject) =>
        changingNothing(subject, async () => {
          await subject.command(DEPLOY);
          await subject.cdktfDeploy();
        }),
    },
  ];
}

/** @throws Error unless plain `cdktf deploy` fails, and its output names the command that migrates */
export async function requireRefusal(subject: OldCluster): Promise<void> {
  expect((await subject.cdktfDeploy(1)).slice(-5000)).toContain("npx cdktf-mesos deploy");
}

/** @throws Error if this changes a resource in a state, or restarts a task */
export async function changingNothing(subject: OldCluster, act: () => Promise<unknown>): Promise<void> {
  const before = await subject.resources();
  await subject.cluster.whileTasksGoOn(act);
  expect(await subject.resources()).toEqual(before);
}

async function requireMigrated(subject: OldCluster): Promise<void> {
  const { cluster } = subject;
  await subject.command(["status"]);
  expect(await subject.command(["renew", "--dry-run", "--skip-synth"])).toContain("nothing to do");
  await cluster.remember();
  await cluster.untilHealthy();
  const { slaves } = (await cluster.leading()).state;
  expect(slaves).toMatchObject(cluster.agents.map(() => ({ resources: { [FORMAT_RESOURCE]: 1 } })));
}

/** Checksums of the passwords of Weave and of Mesos' operator, on each machine. */
function passwordsOf({ cluster }: OldCluster): Promise<string[]> {
  const script = "cd /etc/cdktf-mesos/secrets && grep -ohE '[0-9a-f]{64}' weave curl | sha256sum";
  return Promise.all(cluster.all.map((one) => mustSucceed(one, "bash", "-o", "pipefail", "-c", script)));
}
