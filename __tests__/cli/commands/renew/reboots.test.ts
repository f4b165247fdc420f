import { spawnSync } from "node:child_process";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { onEach, onHost } from "../../../../client/cluster/ssh/run";
import { reboot } from "../../../../cli/commands/renew/reboots";
import { answerRequests } from "../../../support/fake-launcher";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

// no connections, and no pauses
jest.mock("../../../../client/cluster/ssh/run", () => ({ onEach: jest.fn(), onHost: jest.fn() }));
jest.mock("../../../../client/cluster/launcher/sessions");
jest.mock("node:timers/promises", () => ({ setTimeout: jest.fn() }));

const MACHINE = { name: "master-1", host: "master" };
const CLUSTER = {
  user: "ubuntu",
  masters: [MACHINE.host],
  agents: [],
  fronts: [],
  privateKeyFile: "",
  sshPort: "",
  instanceIds: new Map<string, string>(),
  outdated: [],
};
const LOST = { host: MACHINE.host, status: 255, stdout: "", stderr: "connection refused" };

const { directory, remove } = temporaryDirectory();
const file = (name: string) => join(directory, name);
const program = (name: string, text: string) =>
  writeFileSync(file(name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });

/** Makes `node-status` fail with these checks. */
function reporting(...rows: [outcome: string, name: string, detail: string][]): void {
  const checks = rows.map(([outcome, name, detail]) => ({ name, outcome, detail }));
  program("node-status", `[[ $1 == --json ]] && echo '${JSON.stringify({ checks })}'; exit 1`);
}

/** Runs a command with the programs and files of this folder alone: the host's own systemctl cannot be found. */
function run(command: string) {
  const moved = command
    .replaceAll("/proc/sys/kernel/random", directory)
    .replaceAll("/opt/cdktf-mesos/bin", directory);
  const { status, stdout, stderr } = spawnSync("/bin/sh", ["-c", moved], {
    encoding: "utf8",
    env: { PATH: directory },
  });
  return { host: MACHINE.host, status: status ?? 255, stdout, stderr };
}

beforeAll(() => {
  for (const name of ["cat", "sh"]) symlinkSync(`/bin/${name}`, file(name));
  program("sudo", 'exec "$@"');
  program("systemctl", `echo "$@" >>${file("requests")}; echo second >${file("boot_id")}`);
});
beforeEach(() => {
  writeFileSync(file("boot_id"), "first\n");
  writeFileSync(file("requests"), "");
  jest.mocked(onHost).mockImplementation((_cluster, _host, command) => Promise.resolve(run(command)));
});
afterEach(() => jest.restoreAllMocks());
afterAll(remove);

describe("the reboot of a machine", () => {
  it("is requested until it happens, and once; then all checks must be ok", async () => {
    program("node-status", `[[ -e ${file("seen")} ]] || { : >${file("seen")}; exit 1; }`);
    let asked = 0;
    jest
      .mocked(onHost)
      .mockImplementation((_cluster, _host, command) => Promise.resolve(++asked === 2 ? LOST : run(command)));

    await reboot(CLUSTER, MACHINE);

    expect(readFileSync(file("requests"), "utf8")).toBe("reboot\n");
  });

  it("begins on an agent with the move of its tasks, by the address at which Mesos knows it", async () => {
    jest.mocked(onHost).mockImplementation(() => Promise.resolve({ ...LOST, status: 0 }));

    jest.mocked(onEach).mockResolvedValue([{ ...LOST, status: 0, stdout: "10.0.1.7\n" }]);
    const answer = jest.fn();
    answerRequests(answer);

    await reboot({ ...CLUSTER, agents: ["203.0.113.7"] }, { name: "agent-1", host: "203.0.113.7" });

    expect(answer).toHaveBeenCalledWith("relieve-agent", { address: "10.0.1.7" }, "master");
  });

  it("fails at once if a check has failed for good, and names all that are not ok", async () => {
    reporting(
      ["ok", "weave", "fine"],
      ["failed", "ensemble", "another quorum"],
      ["waiting", "mesos-master", "inactive"],
    );

    await expect(reboot(CLUSTER, MACHINE)).rejects.toThrow(
      /master-1 .*600 s.*got failed ensemble another quorum; waiting mesos-master inactive;.*ssh master-1/,
    );
  });

  it("fails after 10 minutes with the machine's last status, or that it does not answer", async () => {
    reporting(["waiting", "weave", "inactive"]);
    let now = 0;
    jest.spyOn(Date, "now").mockImplementation(() => (now += 250_000));

    await expect(reboot(CLUSTER, MACHINE)).rejects.toThrow("of its reboot, got waiting weave inactive; see");

    writeFileSync(file("boot_id"), "first\n");
    jest
      .mocked(onHost)
      .mockImplementation((_cluster, _host, command) =>
        Promise.resolve(command.startsWith("cat ") ? run(command) : LOST),
      );
    await expect(reboot(CLUSTER, MACHINE)).rejects.toThrow("got no answer: connection refused; see");
  });
});
