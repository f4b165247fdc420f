import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { debianFiles } from "../../../simulation/lab/programs/package/debian-files";
import { writeLayout } from "../../simulation/mesos/oci-layout";
import { BOX } from "./tasks";

/** Serves its arguments on port 8080, logs as nginx does, and notes the signal that stops it in the folder /shared. */
const SERVE = `#!/bin/sh
for signal in TERM QUIT USR1; do trap "echo $signal >/shared/$(hostname).signal; exit" $signal; done
echo "$*" >/scratch/index.html
echo first line
echo second line >/dev/stdout
echo third line >/var/log/box.log
httpd -f -p 8080 -h /scratch &
wait
`;

const CONFIG = {
  Cmd: ["false", "of the image"],
  Env: ["COLOR=blue", "PATH=/bin"],
  User: "app",
  Volumes: { "/shared": {} },
  StopSignal: "SIGQUIT",
  Healthcheck: { Test: ["CMD-SHELL", 'echo "$(id -un) $COLOR" >/scratch/checked'] },
};

/**
 * Makes an image of busybox with a user, a volume, a stop signal and a health check of its own. It needs no root.
 *
 * @returns its OCI layout
 */
export async function boxImage(directory: string): Promise<string> {
  const files = await debianFiles("busybox-static", path.join(cacheDirectory(process.env), "files"));
  const [root, layout] = [path.join(directory, "root"), path.join(directory, "layout")];
  for (const folder of ["bin", "etc", "shared", "var/log"])
    fs.mkdirSync(path.join(root, folder), { recursive: true });
  const busybox = path.join(root, "bin/busybox");
  fs.copyFileSync(path.join(files, "bin/busybox"), busybox);
  for (const name of execFileSync(busybox, ["--list"], { encoding: "utf8" }).trim().split("\n"))
    if (name !== "busybox") fs.symlinkSync("busybox", path.join(root, "bin", name));
  fs.writeFileSync(path.join(root, "bin/serve"), SERVE, { mode: 0o755 });
  fs.writeFileSync(path.join(root, "etc/passwd"), "root:x:0:0::/root:/bin/sh\napp:x:82:82::/:/bin/sh\n");
  fs.symlinkSync("/dev/stdout", path.join(root, "var/log/box.log"));
  const pack = (owner: number, ...names: string[]) =>
    execFileSync("tar", ["-cz", `--owner=:${owner}`, `--group=:${owner}`, "-C", root, ...names], {
      maxBuffer: 2 ** 27,
    });
  const layers = [pack(0, "bin", "etc", "var"), pack(82, "shared")];
  writeLayout(layout, { config: CONFIG, layers, annotations: { "io.containerd.image.name": BOX } });
  return layout;
}
