import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { installPackages } from "../../../simulation/lab/host";
import { isOnPath } from "../../../client/terminal/find-program";
import { temporaryDirectory } from "../rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

// That needs CAP_SYS_RESOURCE, which the lab's host may lack. User-mode Linux is a kernel that runs as a process, and has all rights.
test("a mounted disk grows while a task writes to it", () => {
  installPackages(
    isOnPath("linux.uml") && isOnPath("insmod") ? [] : ["user-mode-linux", "kmod"],
    () => undefined,
  );
  const kernel = ["mem=512M", "rootfstype=hostfs", "ro", "quiet", "con=null", "con0=null,fd:1"];
  const init = ["init=/bin/bash", "--", join(__dirname, "grow-disk.sh"), join(__dirname, "../../..")];

  // The kernel ends its whole process group.
  const { stdout } = spawnSync(
    "setsid",
    ["--wait", "linux.uml", ...kernel, `uml_dir=${directory}`, ...init],
    {
      encoding: "utf8",
      timeout: 180_000,
    },
  );

  expect(stdout.replaceAll("\r", "")).toContain(
    "size 1 GiB\nsize 3 GiB\nall rows are there\nthe file system is sound\n",
  );
});
