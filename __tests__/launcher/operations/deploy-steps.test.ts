import { Launchers } from "../../../client/cluster/provisioners/deploy/launchers";
import { installService } from "../../../client/cluster/provisioners/deploy/tasks";
import { withLease } from "../../../machines/launcher/operations/leases";
import { mastersAmong } from "../support/in-process";
import { specOf } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

it("a step that has waited for a restore says so, and uploads its files again before it installs", async () => {
  const host = new TestHost();
  const story: string[] = [];
  const restore = { kind: "restore", person: "alice", names: ["db"], subjects: ["data"] } as const;
  void withLease(host as never, restore, () => host.clock.sleep(60).then(() => story.push("restored")));
  const launchers = new Launchers(mastersAmong({ master: host }), {
    report: ({ text, isRoutine }) => void (isRoutine || story.push(text ?? "")),
    now: host.clock.now,
    sleep: host.clock.sleep,
    retryBudget: () => () => undefined,
  });
  const uploads = { ensure: async () => void story.push("uploaded"), undo: async () => undefined };
  const upload = { spec: { ...specOf({ name: "db" }), replicas: 1 } };

  await installService(launchers, { name: "db", upload, uploads, limitSec: 60, staysStopped: true });

  expect(story).toEqual(["uploaded", "waiting for a restore of data by alice", "restored", "uploaded"]);
  expect(host.files.exists(`${host.paths.tasks}/db-1.wanted`)).toBe(true);
});
