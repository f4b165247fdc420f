import { TerraformStack } from "cdktf";
import { chooseHostCluster } from "../../../../cli/commands/recover/declared";
import { type Content, farewell, lossesOf, requireUsable } from "../../../../cli/commands/recover/losses";
import { checkVolumeNames, repeatedFlags } from "../../../../cli/commands/recover/options";
import {
  backupJobs,
  lostResources,
  setUpTargets,
  withBlocks,
} from "../../../../cli/commands/recover/resources";
import { sourceOf } from "../../../../cli/commands/recover/sources";
import { explain } from "../../../../cli/deploy/failure";
import { TerraformFailure } from "../../../../client/terraform/run-terraform";
import { EXIT_CODES } from "../../../../machines/protocol/exit-codes";
import { eventOutput, type ProvisionerEvent } from "../../../../machines/protocol/provisioner-events";
import { dependenciesOf, withNeeds } from "../../../../cli/deploy/part/dependencies";
import { clusterOf } from "../../../../client/cluster/deployed-cluster";
import type { HostKindResult } from "../../../../client/cluster/machines/host-kinds";
import { volumeNamed } from "../../../../client/cluster/volumes/deployed-volumes";
import { volumeRemarks } from "../../../../client/cluster/volumes/volume-states";
import { allResourcesOf, allLocalProvisionersOf, type Template } from "../../../../client/stacks/template";
import type { StateResource } from "../../../../client/terraform/plan";
import {
  HostCluster,
  type HostClusterProps,
  MesosCluster,
  MesosJob,
  MesosTask,
  TaskSecret,
  VolumeBackup,
} from "../../../../lib";
import { testApp } from "../../../support/stacks";

const [A, B, C] = ["192.0.2.1", "192.0.2.11", "192.0.2.12"];

/** The volume `db` is on the last agent, and `files` on the first. */
function program(masters: string[], agents: string[], more: Partial<HostClusterProps> = {}) {
  const app = testApp();
  const [home, other] = [new TerraformStack(app, "home"), new TerraformStack(app, "other")];
  const cluster = new HostCluster(home, "Mesos", {
    clusterName: "blog",
    ssh: { privateKeyFile: "/no/key", user: "me" },
    masters: masters.map((host) => ({ host })),
    agents: agents.map((host) => ({ host })),
    ...more,
  });
  const [db, files] = [cluster.addVolume("db", { host: agents.at(-1) }), cluster.addVolume("files")];
  for (const volume of [db, files])
    new MesosTask(home, volume.volumeName, {
      cluster,
      taskName: volume.volumeName,
      image: "a:1",
      volumes: [{ volume, path: "/d" }],
    });
  new MesosJob(home, "migrate", { cluster, jobName: "migrate", image: "a:1", runOnDeploy: true });
  const password = TaskSecret.fromVariable(home, "password");
  new VolumeBackup(home, "backup", {
    volume: db,
    password,
    schedule: "03:00",
    timeZone: "UTC",
    keep: 3,
    repository: "/r",
  });
  new MesosTask(other, "web", {
    cluster: MesosCluster.fromCluster(other, "Mesos", cluster),
    taskName: "web",
    image: "a:1",
  });
  const [template, second] = [home, other].map((stack) => stack.toTerraform() as Template) as [
    Template,
    Template,
  ];
  const chosen = chooseHostCluster(new Map(Object.entries({ home: template, other: second })), {});
  return {
    template,
    second,
    chosen,
    folder: "/none",
    cluster: clusterOf(chosen.output, "/none", template.output),
  };
}

/** The state after a deploy, with the values that are literal or come from `for_each`. */
function deployed(template: Template = {}): StateResource[] {
  return allResourcesOf(template).flatMap(
    ({ address, type, args: { for_each: all, input, triggers_replace } }) =>
      Object.entries(all ?? { "": {} }).map(([key, value]) => {
        const text = JSON.stringify({ input, triggers_replace })
          .replace(
            /\$\{each\.value\.(\w+)\}/g,
            (_, name: string) => (value as Record<string, string>)[name] ?? "",
          )
          .replace(/\$\{\\"([\w.]+)\\"\}/g, "$1");
        return {
          address: key ? `${address}["${key}"]` : address,
          type,
          mode: "managed",
          values: JSON.parse(text),
        };
      }),
  );
}

type Program = ReturnType<typeof program>;

function decide(
  before: Program | undefined,
  now: Program,
  blank: string[],
  contents: Record<string, Content>,
  hasLauncher = true,
) {
  const { cluster, folder } = now;
  const answers = [...new Set([...cluster.masters, ...cluster.agents])].map((host): HostKindResult =>
    blank.includes(host)
      ? { host, kind: "blank", detail: "" }
      : { host, kind: "node", detail: "", hasLauncher },
  );
  const stateOf = (stack: "template" | "second") => withBlocks(deployed(before?.[stack]), now[stack]);
  const losses = lossesOf(cluster, stateOf("template"), answers, new Map(Object.entries(contents)));
  const forgotten = (["template", "second"] as const).flatMap((stack) => {
    const addresses = lostResources({ folder, template: now[stack] }, stateOf(stack), cluster, losses);
    return stateOf(stack).flatMap(({ address, name }) => (addresses.includes(address) ? name : []));
  });
  const [lost, adopted, left] = [losses.lost, losses.adopted, losses.left].map((all) =>
    all.map(({ name }) => name),
  );
  return { lost, adopted, left, forgotten, tasks: forgotten.filter((name) => /^[a-z]/.test(name)) };
}

const [ALONE, PAIR] = [program([A], [A]), program([A], [A, B])];
const MISSING = { db: "missing", files: "missing" } as const;
const ALL_TASKS = [
  "backup/Resource",
  "db/Resource",
  "files/Resource",
  "migrate/Resource",
  "migrate/Run",
  "web/Resource",
];

test("a healthy cluster has lost nothing, even with an empty volume or without a state", () => {
  for (const before of [PAIR, undefined])
    expect(decide(before, PAIR, [], { db: "data", files: "empty" })).toMatchObject({
      lost: [],
      adopted: [],
      forgotten: [],
    });
});

test("a reinstalled server gets the tasks of all stacks again, and keeps its passwords and any data on it", () => {
  const { forgotten, ...rest } = decide(ALONE, ALONE, [A], { db: "empty", files: "data" });

  expect(rest).toEqual({ lost: ["db"], adopted: ["db", "files"], left: [], tasks: ALL_TASKS });
  expect(forgotten).toEqual(
    expect.arrayContaining(["Mesos/Master1/Node", "Mesos/Join/Master1", "Mesos/Volumes/db/Record"]),
  );
  expect(forgotten.join()).not.toMatch(/KeyLayout|MasterCount|Claim/);
});

test("with a new address, nothing stays in the state that would log in to the old one", () => {
  const moved = program([B], [B]);
  const { forgotten, left, tasks } = decide(ALONE, moved, [B], MISSING);
  const rest = withBlocks(deployed(ALONE.template), moved.template).filter(
    ({ name }) => !forgotten.includes(name),
  );

  expect([left, tasks]).toEqual([[A], ALL_TASKS]);
  expect(JSON.stringify(rest.map(({ before }) => before))).not.toContain('"hosts"');
});

test("without a state, all volumes are lost until they have data", () => {
  expect(decide(undefined, ALONE, [A], MISSING)).toMatchObject({
    lost: ["db", "files"],
    adopted: ["db", "files"],
  });
});

test("after an interrupted first deploy, the volumes are lost although their host is a node", () => {
  expect(decide(ALONE, ALONE, [], { db: "empty", files: "data" }, false).lost).toEqual(["db"]);
  expect(decide(PAIR, PAIR, [], { db: "empty", files: "data" }, false).lost).toEqual([]);
});

test("a second run installs the backup job again, whose password may have been wrong", () => {
  expect(decide(ALONE, ALONE, [], { db: "blocked", files: "data" })).toMatchObject({
    lost: ["db"],
    forgotten: ["backup/Resource", "db/Resource"],
  });
});

test.each([
  ["is reinstalled", PAIR, [B]],
  ["is replaced", program([A], [A, C]), [C]],
  ["is removed", ALONE, []],
])("if an agent %s, the other host and its tasks stay as they are", (_, now, blank) => {
  const { lost, tasks, forgotten } = decide(PAIR, now, blank, { db: "missing", files: "data" });

  expect([lost, tasks]).toEqual([["db"], ["backup/Resource", "db/Resource"]]);
  expect(forgotten).toEqual(
    expect.arrayContaining([`Mesos/AgentRemoval["${B}"]`, `Mesos/Launcher/Teardown/Agents["${B}"]`]),
  );
  expect(forgotten.join()).not.toMatch(/Master1|files|Teardown\/Services/);
});

test("one of three masters comes back without a second run of jobs, but two are refused", () => {
  const [three, kept] = [program([A, B, C], [A]), { db: "data", files: "data" } as const];

  expect(decide(three, three, [B], kept).tasks).toEqual(ALL_TASKS.filter((name) => name !== "migrate/Run"));
  expect(() => decide(three, three, [B, C], kept)).toThrow("most masters are lost");
});

test("a volume on a living host, a node that the state lacks, and a silent or foreign host are refused", () => {
  expect(() => decide(ALONE, PAIR, [B], { db: "missing", files: "data" })).toThrow("move-volume");
  expect(() => decide(undefined, PAIR, [A], MISSING)).toThrow(
    `does not know these machines of the cluster: ${B}`,
  );
  expect(() =>
    requireUsable({ masters: [A], agents: [A] }, [{ host: A, kind: "unreachable", detail: "timeout" }]),
  ).toThrow(`cannot log in to master-1 (${A})`);
  expect(() =>
    requireUsable({ masters: [A], agents: [A] }, [{ host: A, kind: "foreign", detail: "shop" }]),
  ).toThrow("the cluster shop");
});

test("an old host that still answers must be named", () => {
  expect(farewell({ host: A, kind: "unreachable", detail: "timeout" })).toContain(
    "does not answer (timeout)",
  );
  for (const kind of ["node", "unreachable"] as const) {
    const answer = { host: A, kind, detail: "Permission denied" };
    expect(() => farewell(answer, [B])).toThrow(`--abandon ${A}`);
    expect(farewell(answer, [A])).toContain("Shut it down");
  }
});

test("the part before the restore installs the backup job, and no other task", () => {
  const { template, cluster } = PAIR;
  const targets = [...setUpTargets(template, cluster), ...backupJobs(template, volumeNamed(cluster, "db"))];
  const needed = [...withNeeds(dependenciesOf(template), targets)].join();

  for (const part of [".backup_", "_Offer_", "_Peers_"]) expect(needed).toContain(part);
  expect(needed).not.toMatch(/\.(?:db|files|migrate)_/);
});

test("a volume without a backup starts empty only if it is named, or has only metrics", async () => {
  const files = volumeNamed(ALONE.cluster, "files");
  const source = (options: object, volume = files) =>
    sourceOf(ALONE.cluster, volume, [ALONE], { from: "", ...options });

  await expect(source({ autoApprove: true })).rejects.toThrow(
    /set RESTIC_REPOSITORY .* --start-empty files$/,
  );
  expect(await source({ startEmpty: ["files"] })).toMatchObject({ mayBeEmpty: true });
  expect(await source({}, { ...files, name: "monitoring-history" })).toMatchObject({ mayBeEmpty: true });
});

test("options must name volumes, and are repeated without a password", () => {
  const options = {
    from: "rest:https://me:secret@nas/",
    backup: new Map([["db", "4f"]]),
    startEmpty: ["db"],
  };

  expect(() => checkVolumeNames(options, ["files"])).toThrow("the program has files");
  expect(() => checkVolumeNames(options, ["db"])).toThrow("named by both");
  expect(repeatedFlags(options).join(" ").replaceAll("'", "")).toBe(
    "--from … --backup db=4f --start-empty db",
  );
});

test("only a cluster that the program creates on its own hosts can be chosen", () => {
  const choose = (template: Template) => () => chooseHostCluster(new Map([["one", template]]), {});

  expect(ALONE.chosen).toMatchObject({ home: "home", users: ["other"] });
  expect(choose(ALONE.second)).toThrow("creates no cluster");
  expect(choose({ ...ALONE.template, resource: {} })).toThrow("is on AWS");
});

test("a deploy that meets a lost volume or host names recover", () => {
  const failed = { ...ALONE, again: "deploy db", command: "deploy", hasSeveralClusters: false };
  const advice = (status: number, event: ProvisionerEvent = {}) => {
    const output = ["a.b: Creating...", `a.b (local-exec): ${eventOutput(event, true).trim()}`];
    const errors = ["", "Error: remote-exec provisioner error", "", "  with a.b,", ""];
    errors.push(`error executing "/tmp/1.sh": Process exited with status ${status}`);
    const failure = new TerraformFailure("home", "apply", { code: 1, output, errors });
    return explain(failure, { ...failed, options: { varFile: ["a"] } });
  };

  expect(advice(EXIT_CODES.missingVolume)).toMatch(/Next:\n {2}npx cdktf-mesos recover --var-file a$/);
  expect(advice(1, { missesHost: true })).toContain("instead: npx cdktf-mesos recover --var-file a");
  expect(advice(1)).not.toContain("recover");
});

test.each(["no-answer", "unknown", "no-data"])("status names recover for a volume with %s", (state) => {
  const volume = { ...volumeNamed(ALONE.cluster, "db"), seen: { state } };

  expect(volumeRemarks([volume])).toEqual([expect.stringContaining("npx cdktf-mesos recover")]);
});

test("each step of a destroy knows the hosts that are gone", () => {
  const accesses = allLocalProvisionersOf(program([A], [A], { gone: [B] }).template).flatMap(({ input }) =>
    "access" in input && input.access && "stored" in input.access ? [input.access] : [],
  );

  expect(accesses.length).toBeGreaterThan(1);
  for (const { gone } of accesses) expect(gone).toEqual([B]);
});
