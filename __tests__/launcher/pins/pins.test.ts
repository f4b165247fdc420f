import { IMAGE_TAGS_VARIABLE, imageTags } from "../../../machines/protocol/backup-format";
import { startRun } from "../../../machines/launcher/jobs/start-run";
import { lineOf, runId } from "../../../machines/launcher/jobs/runs";
import { LABELS, type TaskInfo } from "../../../machines/runtime/model/definition";
import { viewOf } from "../../../machines/runtime/model/view";
import { pinController } from "../../../machines/launcher/pins/pinner";
import { pinned, readPin, writePin } from "../../../machines/launcher/pins/pins";
import { readHistory } from "../../../machines/launcher/releases/history-file";
import { recordInstallation } from "../../../machines/launcher/releases/record";
import { RunningLauncher } from "../daemon/running-launcher";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  jobRecord,
  masterState,
  taskJson,
} from "../support/mesos-state";
import { ScriptedLauncher, WITH_VOLUME } from "../support/scripted-launcher";
import { TestHost } from "../support/test-host";

const [FIRST, SECOND, NEXT] = ["web-1-20261224020000", "web-2-20261224020000", "web-1-20261224023000"];
const OLD = `sha256:${"a".repeat(64)}`;
const NEWEST = { type: "DOCKER", cached: false, docker: { name: "web:latest" } } as const;
const cached = (name: string) => ({ type: "DOCKER", cached: true, docker: { name } });
const imageIn = (definition: TaskInfo | undefined) => definition?.container.mesos?.image;

function latest(id: string, hash = "h1", more: Partial<TaskInfo> = {}): TaskInfo {
  const container = { type: "MESOS", ...more.container, mesos: { image: NEWEST } } as const;
  return definitionOf(id, { [LABELS.definition]: hash }, { ...more, container });
}

/** Makes the agent answer for the sandbox of a start, and returns the list of all questions. */
function sandboxHas(host: TestHost, framework: string, task: string, digest: string): string[] {
  const asked: string[] = [];
  const file = `/frameworks/${framework}/executors/${task}/runs/latest/image-digest`;
  host.mesos.read = async (endpoint, path) => {
    if (endpoint.endsWith(":5051")) asked.push(path);
    return endpoint === "10.0.1.1:5051" && path.includes(`path=${file}&`)
      ? JSON.stringify({ offset: 0, data: `${digest}\n` })
      : undefined;
  };
  return asked;
}

describe("a service with the tag latest", () => {
  let host: RunningLauncher;
  const images = () => host.executes.map(({ definition }) => imageIn(definition));

  beforeEach(() => {
    host = new RunningLauncher();
    host.leadBy({ slaves: [agentJson(1), agentJson(2)] });
    host.install(latest(FIRST));
  });

  async function crash(framework = host.last): Promise<void> {
    host.update(framework, "TASK_FAILED");
    await host.pass(30);
  }

  it("starts with the newest image, and restarts with the one that ran", async () => {
    const asked = sandboxHas(host, "M-0", FIRST, OLD);
    await host.start(10);
    await crash();

    expect(images()).toEqual([NEWEST, cached(`web:latest@${OLD}`)]);
    expect(asked).toHaveLength(1);
  });

  it("gets its digest into the release that has installed it", async () => {
    sandboxHas(host, "M-0", FIRST, OLD);
    await host.clock.until(recordInstallation(host, "web", { id: "1" }));
    const digests = () =>
      readHistory(host).releases.flatMap(({ tasks }) => tasks.map(({ digest }) => digest));
    expect(digests()).toEqual([undefined]);

    await host.start(10);
    expect(digests()).toEqual([OLD]);
  });

  it("gets the newest image again as long as it has never been healthy", async () => {
    sandboxHas(host, "M-0", FIRST, OLD);
    await host.start(1);
    await crash();

    expect(images()).toEqual([NEWEST, NEWEST]);
  });

  it("is pinned on a master that does not lead, and is not restarted for that", async () => {
    host.add(frameworkJson("F", taskJson(FIRST)));
    host.leadBy({ leader: "master@10.0.0.2:5050" });
    sandboxHas(host, "F", FIRST, OLD);
    await host.start(10);

    expect([readPin(host, "web", "web:latest"), host.started, host.tornDown]).toEqual([OLD, [], []]);
  });

  it("is pinned once its agent answers, which is asked less and less often", async () => {
    const asked = sandboxHas(host, "another", FIRST, OLD);
    await host.start(300);
    expect([readPin(host, "web", "web:latest"), asked.length < 10]).toEqual(["", true]);

    sandboxHas(host, "M-0", FIRST, OLD);
    await host.pass(300);
    expect(readPin(host, "web", "web:latest")).toBe(OLD);
  });

  it("takes nothing but a digest from its sandbox", async () => {
    sandboxHas(host, "M-0", FIRST, `${OLD}/../other`);
    await host.start(10);

    expect(readPin(host, "web", "web:latest")).toBe("");
  });

  it("keeps its digest over a change of something else", async () => {
    sandboxHas(host, "M-0", FIRST, OLD);
    await host.start(10);
    host.install(latest(NEXT, "h2"));
    await host.client?.reload("web");
    await host.pass(60);

    expect(images()).toEqual([NEWEST, cached(`web:latest@${OLD}`)]);
  });

  it("keeps its pin while its definition is damaged", async () => {
    writePin(host, "web", "web:latest", OLD);
    host.files.put(`${host.paths.tasks}/${FIRST}.json`, "");
    await host.start();

    expect(readPin(host, "web", "web:latest")).toBe(OLD);
  });

  it("keeps the pin of the version to which a failed update returns, and none of a removed service", async () => {
    host.state = undefined;
    host.install(definitionOf(FIRST));
    host.files.put(`${host.paths.tasks}/web.previous`, `${JSON.stringify(latest(NEXT, "h0"))}\n`);
    for (const name of ["web", "removed"]) writePin(host, name, "web:latest", OLD);
    await host.start();

    expect([readPin(host, "web", "web:latest"), host.files.list(`${host.paths.root}/pins`)]).toEqual([
      OLD,
      ["web"],
    ]);
  });
});

it("a service with another tag is pinned too, and gives that digest to a new replica", async () => {
  const host = new RunningLauncher();
  host.install(definitionOf(FIRST));
  sandboxHas(host, "M-0", FIRST, OLD);
  await host.start(10);
  host.install(definitionOf(SECOND, { [LABELS.definition]: "h2" }));
  await host.client?.reload("web");
  await host.pass(10);

  expect(host.executes.map(({ definition }) => imageIn(definition))).toEqual([
    cached("web:1"),
    cached(`web:1@${OLD}`),
  ]);
});

describe("the image of a start", () => {
  const BY_DIGEST = cached(`web:latest@${OLD}`);

  // prettier-ignore
  it.each<[string, string, TaskInfo, number, object]>([
    ["is that of its pin", OLD, latest(SECOND, "h2"), 2, BY_DIGEST],
    ["is, without a digest, the copy on the only agent", "", latest(FIRST), 1, cached("web:latest")],
    ["is, without a digest, the copy on the agent of its volume", "", latest(FIRST, "h1", WITH_VOLUME), 2, cached("web:latest")],
    ["is never the copy on an agent that may have an older one", "", latest(FIRST), 2, NEWEST],
    ["is as declared with another tag", OLD, definitionOf(FIRST), 2, cached("web:1")],
  ])("%s", (_, pin, definition, agents, image) => {
    const host = new TestHost();
    writePin(host, "web", "web:latest", pin);
    const view = viewOf(masterState([], { slaves: [agentJson(1), agentJson(2)].slice(0, agents) }), 0);

    expect(imageIn(pinned(host, "web", definition, view))).toEqual(image);
  });
});

it.each([
  ["has succeeded", "TASK_FINISHED", "h1", cached(`web:latest@${OLD}`)],
  ["has failed", "TASK_FAILED", "h1", NEWEST],
  ["was of an earlier definition", "TASK_FINISHED", "h0", NEWEST],
])("a job and the fill of its volume, after a run that %s", async (_, state, hash, image) => {
  const launcher = new ScriptedLauncher();
  const { host, leader } = launcher;
  const last = runId("web", 1, 20261224020000);
  const run = { task: last, state, began: 1, ended: 2, hash, agent: "A-1", framework: "F", message: "" };
  host.files.put(`${host.paths.jobs}/web.json`, JSON.stringify(latest("web", "h1", WITH_VOLUME)));
  host.files.put(`${host.paths.jobs}/web.runs`, lineOf(run));
  sandboxHas(host, "F", last.id, OLD);
  const controller = pinController(launcher);
  controller.reload?.("web");
  controller.reconcile();
  await host.clock.pass(1);

  const start = { task: runId("web", 1, 20261224030000), leader, isStillWanted: () => true };
  await host.clock.until(startRun(launcher, start));

  const [fill, task] = launcher.requests.map(({ definition }) => JSON.parse(definition) as TaskInfo);
  expect([fill?.container.volumes?.[0]?.image, imageIn(task)]).toEqual([image, image]);
});

it("gives a run of a scheduled backup the digests of the tags", async () => {
  const launcher = new ScriptedLauncher();
  const { host, leader } = launcher;
  const command = {
    shell: false,
    user: "root" as const,
    arguments: ["/opt/cdktf-mesos/bin/back-up-volume", "/volumes/data"],
  };
  host.files.put(`${host.paths.jobs}/web.json`, JSON.stringify(latest("web")));
  host.files.put(`${host.paths.jobs}/web.job`, jobRecord());
  host.files.put(
    `${host.paths.jobs}/backup.json`,
    JSON.stringify(definitionOf("backup", {}, { ...WITH_VOLUME, command })),
  );
  writePin(host, "web", "web:latest", OLD);

  const start = { task: runId("backup", 1, 20261224030000), leader, isStillWanted: () => true };
  await host.clock.until(startRun(launcher, start));

  const [, run] = launcher.requests.map(({ definition }) => JSON.parse(definition) as TaskInfo);
  const value = imageTags([{ name: "web", tag: "web:latest", digest: OLD }]).join();
  expect(run?.command?.environment?.variables).toContainEqual({ name: IMAGE_TAGS_VARIABLE, value });
});
