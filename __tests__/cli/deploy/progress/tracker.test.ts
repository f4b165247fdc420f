import type { ProvisionerEvent } from "../../../../machines/protocol/provisioner-events";
import type { ReplicaState } from "../../../../machines/protocol/requests/waits";
import { WaitProgress } from "../../../../client/cluster/provisioners/deploy/wait-progress";
import { applyLine } from "../../../../client/terraform/apply-line";
import { PlainLines } from "../../../../cli/deploy/progress/plain-lines";
import { Tracker } from "../../../../cli/deploy/progress/tracker";
import { addressIn, sampleStack } from "./sample-stack";
import { stepLine } from "./step-lines";

const template = sampleStack();
const at = (path: string) => addressIn(template, path);
const [WEB, MACHINE, JOIN] = ["Web/Resource", "Cluster/Agents/Agent1/Resource", "Cluster/Join/Agent1"].map(
  at,
) as [string, string, string];

/** Tracks a plan in simulated time, and prints plain lines. */
function track(actions: Record<string, string[]>, values: object = {}) {
  const [clock, printed] = [{ seconds: 0 }, [] as string[]];
  const view = new PlainLines(
    (line) => printed.push(line.replace(/^ *[\d.]+ s {2}/, "")),
    () => clock.seconds,
  );
  const changes = Object.entries(actions).map(([address, one]) => ({
    address,
    change: { actions: one, ...values },
  }));
  const tracker = new Tracker({ template, plan: { resource_changes: changes } }, view, () => clock.seconds);
  const hear = (address: string, ...texts: string[]) => {
    for (const line of texts.flatMap((text) => applyLine(`${address}${text}`) ?? [])) tracker.hear(line);
  };
  const run = (address: string, ...lines: (string | ProvisionerEvent)[]) =>
    hear(address, ": Creating...", ...lines.map((line) => ` (local-exec): ${stepLine(line)}`));
  const rows = () => tracker.rows.map(({ name, phase: step }) => `${name}: ${step}`);
  return { tracker, view, clock, printed, hear, run, rows };
}

/** The events of a step that waits for two replicas. */
function replicas(...states: [string, ReplicaState][]): ProvisionerEvent[] {
  const progress = new WaitProgress();
  return states.map(([replica, state]) =>
    progress.eventOf({ kind: "replica", replica, state, of: 2, text: state }),
  );
}

describe("the progress of an apply", () => {
  it("has a row for each machine and service that changes, and one for the rest", () => {
    const { hear, rows, printed, clock } = track({
      "module.a[0].aws_s3_bucket.b": ["update"],
      [WEB]: ["delete", "create"],
      [at("Migrate/Run")]: ["no-op"],
      [MACHINE]: ["delete", "create"],
      [JOIN]: ["delete", "create"],
    });

    hear(JOIN, ": Destroying... [id=1]", ": Destruction complete after 0s");
    hear(
      MACHINE,
      ": Destroying... [id=1]",
      ": Destruction complete after 9s",
      ": Creating...",
      ": Creation complete after 9s",
    );
    hear(
      JOIN,
      ": Creating...",
      " (remote-exec): Connecting to remote host via SSH...",
      " (remote-exec):   Host: 192.0.2.1",
    );
    clock.seconds = 75;
    hear(JOIN, " (remote-exec): ok       secrets    handed over", ": Creation complete after 1m");
    hear("module.a[0].aws_s3_bucket.b", ": Modifying... [id=b]");

    expect(printed).toEqual([
      "agent-1: terminating the machine",
      "agent-1: starting the machine",
      "agent-1: joining the cluster",
      "agent-1: ready after 1 min 15 s",
    ]);
    expect(rows()).toEqual([
      "agent-1: ready",
      "web: waiting",
      "other resources: 0 of 1 done, changing module.a[0].aws_s3_bucket.b",
    ]);
  });

  it.each([
    ["sending it to the masters", { master_2: "i-2" }, {}],
    ["sending it to the masters", {}, { master_2: true }],
    ["checking", { repair: "1" }, {}],
    ["starting", { master_2: "i-2", spec: "b" }, {}],
  ])("shows a live service as %j after the change %j", (step, changed, unknown) => {
    const triggers = { spec: "a", master_1: "i-1", repair: "" };
    const values = {
      before: { triggers },
      after: { triggers: { ...triggers, ...changed } },
      after_unknown: { triggers: unknown },
    };
    const { run, printed } = track({ [WEB]: ["delete", "create"] }, values);

    run(WEB, ...replicas(["web-1", "running"], ["web-2", "running"]).slice(1));

    expect(printed).toEqual([`web: ${step}`, "web: checking that it stays up"]);
  });

  it("follows the replicas of a service, and its rollback", () => {
    const { run, printed, tracker, rows } = track({ [WEB]: ["create"] });
    const failure = { service: "web", reason: "late", details: [] };

    run(
      WEB,
      ...replicas(
        ["web-1", "absent"],
        ["web-2", "queued"],
        ["web-1", "staging"],
        ["web-1", "running"],
        ["web-2", "unhealthy"],
        ["web-2", "absent"],
      ),
      { text: "last attempts to run web-2:\n  a log", isRoutine: true },
      { text: "web: web-2 is not running after 15s", step: "failed", failure },
      {
        text: "web: the update has failed; going back to the previous version",
        step: "failed; going back to the previous version",
      },
    );
    tracker.end("failed");

    expect(printed).toEqual([
      "web: starting",
      "web: pulling the image",
      "web: starting (1 of 2 replicas run)",
      "web: waiting for the health check (1 of 2 replicas run)",
      "web: has ended (1 of 2 replicas run)",
      "web: web-2 is not running after 15s",
      "web: the update has failed; going back to the previous version",
    ]);
    expect(rows()).toEqual(["web: failed; going back to the previous version"]);
  });

  it("shows every message that it does not know once, without control characters", () => {
    const kept = `${at("Cluster/Volumes/Kept")}["data"]`;
    const { run, printed } = track({ [JOIN]: ["create"], [kept]: ["create"] });

    run(
      JOIN,
      "waiting for a turn",
      "waiting for a turn",
      `\u001b]0;title\u0007\u001b[2J${WEB}: Creating...\u009b\r\u202e`,
    );
    run(kept, "The data of the volume data is deleted.");
    run("null_resource.mine", "hello");

    expect(printed.slice(1)).toEqual([
      "agent-1: waiting for a turn",
      `agent-1: ${WEB}: Creating...`,
      "The data of the volume data is deleted.",
      "null_resource.mine: hello",
    ]);
  });

  it("hides the output of a build, but not the lines after it", () => {
    const image = at("Cluster/Launcher/Images/web/Resource");
    const { run, printed } = track({ [image]: ["create"] });

    run(
      image,
      { text: "web:1f: building", step: "building with docker", isRoutine: true },
      { text: "STEP 1/2", isRoutine: true },
      { step: "uploading layer 1, 5 kB" },
      "a warning",
    );

    expect(printed.slice(1)).toEqual([
      "image web: building with docker",
      "image web: uploading layer 1, 5 kB",
      "image web: a warning",
    ]);
  });

  it.each([
    ["installed", ["Resource"]],
    ["succeeded", ["Resource", "Run"]],
    ["succeeded", ["Run", "Resource"]],
  ])("reports a job as %s after %j", (result, ids) => {
    const { tracker, rows } = track(Object.fromEntries(ids.map((id) => [at(`Migrate/${id}`), ["create"]])));
    tracker.end("done");

    expect(rows()).toEqual([`migrate: ${result}`]);
  });

  it("reports removals, and the steps that a failure has left undone", () => {
    const stop = `${at("Cluster/Launcher/Teardown/Services")}["old"]`;
    const { hear, tracker, rows } = track({ [stop]: ["delete"], [MACHINE]: ["delete"], [WEB]: ["create"] });

    hear(stop, ": Destroying... [id=1]", ": Destruction complete after 1s");
    hear(MACHINE, " (deposed object 1a2b): Destroying... [id=1]");
    tracker.end("failed");

    expect(rows()).toEqual([
      "agent-1: failed while terminating the machine",
      "old: removed",
      "web: not started",
    ]);
  });

  it("prints a heartbeat only after a period without output", () => {
    const { run, view, tracker, clock, printed } = track({ [JOIN]: ["create"] });
    run(JOIN);

    for (clock.seconds = 0; clock.seconds < 59; clock.seconds++) view.tick(tracker.rows);

    expect(printed).toEqual([
      "agent-1: joining the cluster",
      "still waiting for agent-1 (joining the cluster)",
    ]);
  });
});
