import { completes, latestOf, type Shared } from "../../../machines/launcher/completions/rules";
import { parseShared, sharedText } from "../../../machines/launcher/completions/shared-file";
import { type Completion, writeCompletion } from "../../../machines/launcher/model/completion";
import {
  type Installed,
  readService,
  type Service,
  type Wanted,
} from "../../../machines/launcher/model/declared";
import { type Task, viewOf } from "../../../machines/runtime/model/view";
import { definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const [ID, OTHER_ID] = ["web-1-20261201000000", "web-1-20261202000000"];
const DONE: Completion = { task: ID, framework: "F1", agent: "A-1", holds: true, serial: 1 };

const host = new TestHost();
for (const id of [ID, "web-2-20261201000000"])
  host.install(definitionOf(id, {}, { container_spec: { mayComplete: true } }));
writeCompletion(host, ID, DONE);
const SERVICE = readService(host, "web");
const [DEFINITION, WANTED] = [SERVICE.installed[0] as Installed, SERVICE.wanted[0] as Wanted];
const TASK = viewOf(masterState([frameworkJson("F1", taskJson(ID))]), 0).tasks[0] as Task;

describe("an exit with 0", () => {
  it.each<[string, Partial<Service>, Partial<Installed>, boolean]>([
    ["of a first version with routes", {}, { isRouted: true }, true],
    ["of a new version without routes", { hasPrevious: true }, {}, true],
    ["of a new version with routes", { hasPrevious: true }, { isRouted: true }, false],
    ["of the version that is being replaced", { hasPrevious: true }, { isRouted: true, id: OTHER_ID }, true],
    ["during a stop", { isStopped: true }, {}, false],
  ])("%s", (_, service, definition, expected) => {
    expect(completes({ ...SERVICE, ...service }, { ...DEFINITION, ...definition }, "F1", [TASK])).toBe(
      expected,
    );
  });

  it.each<[Partial<Task>, boolean]>([
    [{}, false],
    [{ replica: "web-2" }, true],
    [{ hash: "h2" }, true],
    [{ isLive: false }, true],
    [{ isFill: true }, true],
  ])("counts as a completion or not, depending on another task with %j", (other, expected) => {
    expect(completes(SERVICE, DEFINITION, "F1", [TASK, { ...TASK, framework: "F2", ...other }])).toBe(
      expected,
    );
  });
});

describe("the completion of another master", () => {
  it.each<[string, Partial<Shared>, boolean]>([
    ["that has missed a repair", { declaredAt: 1 }, true],
    ["that has the definition under another id", { id: OTHER_ID }, true],
    ["for the same version from another deploy", { id: OTHER_ID, declaredAt: 1 }, false],
    ["for another version", { hash: "h2" }, false],
  ])("%s", (_, other, counts) => {
    expect(latestOf(WANTED, undefined, [{ ...WANTED, completion: DONE, ...other }])).toBe(
      counts ? DONE : undefined,
    );
  });

  it.each<[Partial<Completion>, Partial<Completion>, boolean]>([
    [{}, {}, false],
    [{}, { holds: false }, true],
    [{ holds: false }, {}, false],
    [{ holds: false }, { serial: 2 }, true],
    [{ serial: 2 }, { holds: false }, false],
  ])("replaces %j by %j: %s", (mine, theirs, replaces) => {
    const [own, completion] = [
      { ...DONE, ...mine },
      { ...DONE, ...theirs },
    ];

    expect(latestOf(WANTED, own, [{ ...WANTED, completion }])).toBe(replaces ? completion : own);
  });

  it("comes in a file that also has its metric", () => {
    const text = sharedText([SERVICE], "10.0.0.1");

    expect(parseShared(text)).toMatchObject([{ id: ID, completion: DONE }]);
    expect(text).toContain('\nmesos_service_completed_replicas{master="10.0.0.1",name="web"} 1\n');
    expect([undefined, "<html>", "{}"].flatMap(parseShared)).toEqual([]);
  });

  it("does not count in that metric if its replica has routes, so that an alert fires", () => {
    const text = sharedText([{ ...SERVICE, installed: [{ ...DEFINITION, isRouted: true }] }], "10.0.0.1");

    expect([parseShared(text).length, text]).toEqual([1, expect.stringContaining('name="web"} 0\n')]);
  });
});
