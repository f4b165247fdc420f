import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, symlinkSync } from "node:fs";

import { findProgram } from "../../client/terminal/find-program";
import { NODE_JS } from "../../lib/contracts/file-paths";
import { Sandbox, shipped } from "./sandbox";
import { testWith } from "./test-with";

/** Since this version systemd-analyze verifies a unit without those it names. */
const SYSTEMD_OF_ONE = 250;

describe("install-launcher", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.launcher();
    sandbox.relocate("launcher/bin/install-launcher", NODE_JS);
    sandbox.write(NODE_JS, '#!/bin/sh\necho "$*"\n', 0o755);
    root = sandbox.path("root");
    symlinkSync(findProgram("bash"), sandbox.path("bin/bash"));
    for (const command of ["curl", "flock", "jq", "mesos-execute", "systemctl"]) sandbox.command(command, "");
  });

  afterEach(() => sandbox.remove());

  const install = (...more: string[]) =>
    sandbox.run(sandbox.path("launcher/bin/install-launcher"), [root, "3", ...more], {
      PATH: sandbox.path("bin"),
    });

  it("names everything the host lacks, before it changes anything", async () => {
    for (const command of ["jq", "mesos-execute"]) rmSync(sandbox.path("bin", command));

    expect(await install()).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "install-launcher: this host lacks: jq mesos-execute; a launcher needs sshd, sudo, systemd, bash 4 or newer, " +
        "curl, jq and mesos-execute\n",
    });
  });

  it("runs the uploaded launcher on our Node", async () => {
    const words = [sandbox.path("launcher/launcher.js"), "install-launcher", root, 3, sandbox.path(NODE_JS)];

    expect(await install()).toEqual({ code: 0, stdout: `${words.join(" ")}\n`, stderr: "" });
  });

  it("prints its usage", async () => {
    expect(await install("x86_64")).toMatchObject({ code: 2, stderr: expect.stringMatching(/^usage: /) });
  });

  testWith(
    "systemd-analyze",
    "has a unit that systemd accepts, for any folder of the launcher",
    async () => {
      // all that a directory's name may hold, see LauncherOptions
      const text = readFileSync(shipped("machines/scripts/launcher/lib/mesos-launcher.service"), "utf8")
        .replace("@NODE@", process.execPath)
        .replace("@LAUNCHER_ROOT@", "/-o/..p/T.9_-/launcher");
      const options = [
        "verify",
        "--man=no",
        "--recursive-errors=no",
        sandbox.write("mesos-launcher.service", text),
      ];

      expect(spawnSync("systemd-analyze", options, { encoding: "utf8" })).toMatchObject({
        status: 0,
        stdout: "",
        stderr: "",
      });
    },
    SYSTEMD_OF_ONE,
  );
});
