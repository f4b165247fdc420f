import { spawnSync } from "node:child_process";
import { join } from "node:path";

const LIBRARY = join(__dirname, "../../lib/mesos/launcher/lib/sandbox.sh");

/** Standard error of a run that a real Mesos has ended at its time limit, shortened, with lines of the job in between. */
const STDERR = `Marked '/' as rslave
Overwriting environment variable 'LIBPROCESS_IP'
I20261226 11:17:23.330814     8 exec.cpp:164] Version: 1.11.0
I20261226 11:17:23.487120     5 executor.cpp:740] Forked command at 12
Preparing rootfs at '/var/lib/mesos/agent/provisioner/containers/048fa77d/backends/copy/rootfses/62de3efc'
Changing root to /var/lib/mesos/agent/provisioner/containers/048fa77d/backends/copy/rootfses/62de3efc
[
  "of the job"
]
50 %I20261226 11:17:33.427227     7 executor.cpp:956] Sending SIGTERM to process tree at pid 12
I20261226 11:17:33.441838     7 executor.cpp:969] Sent SIGTERM to the following process trees:
[ 
-+- 12 /bin/bash -c sleep 600
 \\--- 38 sleep 600
]
terminated
I20261226 11:17:34.478781    11 process.cpp:935] Stopped the socket accept loop
`;

function filtered(script: string): string {
  return spawnSync("bash", ["-c", `source "$0"; ${script}`, LIBRARY], { input: STDERR, encoding: "utf8" })
    .stdout;
}

describe("the lines of Mesos' executor", () => {
  it("are left out of the output of a job", () => {
    expect(filtered("sandbox_hide_executor; sandbox_own")).toBe('[\n  "of the job"\n]\n50 %\nterminated\n');
  });

  it("stay in that of a service", () => {
    expect(filtered("sandbox_own")).toBe(STDERR);
  });
});
