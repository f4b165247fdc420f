import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import { NEW_RECORD } from "../../../machines/launcher/model/record";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { type Rehearsal, startRehearsal } from "../../../simulation/rehearsal";
import type { Machine } from "../../../simulation/rehearsal/machine";
import { hostPath } from "../../../simulation/rehearsal/machine-path";
import { serviceStatus } from "../../../simulation/rehearsal/service-status";
import { installWords, shellTask } from "../../support/hand-made-tasks";
import { LAUNCHER } from "./shipped-launcher";
import { expectEventually, temporaryDirectory } from "./support";
import { waitCommand } from "../../support/request-command";

const GENERATION = "20260101000000";

describe("serviceStatus", () => {
  const { directory, remove } = temporaryDirectory();
  let rehearsal: Rehearsal;

  beforeAll(async () => {
    rehearsal = await startRehearsal({ directory });
    for (const [id, name] of [
      ["i-1", "master"],
      ["i-2", undefined],
      ["i-3", "agent"],
    ]) {
      await rehearsal.hooks.created?.("aws_instance", {
        id: id as string,
        ...(name && { tags_all: { Name: name } }),
      });
    }
  });
  afterAll(async () => {
    await rehearsal.close();
    remove();
  });

  function write(id: string, path: string, text: string): void {
    const file = hostPath((rehearsal.machine(id) as Machine).root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }

  async function run(id: string, script: string): Promise<void> {
    const result = await (rehearsal.machine(id) as Machine).run(["/bin/bash", "-ec", script]);
    expect(result).toMatchObject({ code: 0 });
  }

  async function installLauncher(id: string): Promise<void> {
    cpSync(launcherFolder(), hostPath((rehearsal.machine(id) as Machine).root, "/opt/upload"), {
      recursive: true,
    });
    write(id, "/opt/upload/etc/master", "10.0.0.4:5050");
    write(id, "/opt/upload/etc/amendments", "");
    await run(id, `bash /opt/upload/bin/install-launcher ${LAUNCHER} 1`);
  }

  async function installService(id: string, name: string, cpus: number): Promise<void> {
    const spec = shellTask(name, "sleep 600", { cpus, replicas: 1 });
    await run(id, `${LAUNCHER}/bin/api ${installWords(spec, GENERATION)}`);
  }

  it("is empty if nothing is launched", async () => {
    expect(await serviceStatus(rehearsal)).toEqual([]);
  });

  it("reports the state and the launcher of every replica, and where it runs", async () => {
    // every machine here is a cluster of its own
    await Promise.all(["i-1", "i-2"].map(installLauncher));
    await installService("i-1", "web", 1);
    await installService("i-1", "huge", 100);
    await expectEventually(() => rehearsal.placements().length > 0);
    await run("i-1", waitCommand("web", 60));
    for (const name of ["down", "elsewhere"]) await installService("i-2", name, 100);
    await run("i-2", "systemctl stop mesos-launcher");
    const record = (name: string, changes: object) =>
      write(
        "i-2",
        `/run/cdktf-mesos/records/${name}-1-${GENERATION}.json`,
        JSON.stringify({ ...NEW_RECORD, ...changes }),
      );
    record("down", { state: "ENDED" });
    record("elsewhere", { decision: { standby: "10.0.0.5 leads" } });

    expect(await serviceStatus(rehearsal)).toEqual([
      { service: "huge-1", state: "-", unit: "active", launcher: "master", agent: "" },
      {
        service: "web-1",
        state: "TASK_RUNNING",
        unit: "active",
        launcher: "master",
        agent: expect.stringMatching(/./),
      },
      { service: "down-1", state: "ENDED", unit: "inactive", launcher: "i-2", agent: "" },
    ]);
  });
});
