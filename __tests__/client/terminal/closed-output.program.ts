import { spawnSync } from "node:child_process";
import { join } from "node:path";

const REPOSITORY = join(__dirname, "../../..");

it.each([
  ["the drills", "node --require tsx/cjs development/drills/main.ts --list"],
  ["the faults of a rehearsal", "node tools/bin/cdktf-mesos-tools.js rehearse --fault list"],
])("a command lists %s without an error if nobody reads to the end", (_list, command) => {
  const { stdout, stderr } = spawnSync("bash", ["-c", `${command} | true; echo "\${PIPESTATUS[0]}"`], {
    cwd: REPOSITORY,
    encoding: "utf8",
  });

  expect({ stdout, stderr }).toEqual({ stdout: "0\n", stderr: "" });
});
