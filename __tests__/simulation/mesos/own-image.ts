import * as fs from "node:fs";
import * as path from "node:path";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { debianFiles } from "../../../simulation/lab/programs/package/debian-files";
import { packFiles, writeLayout } from "./oci-layout";

/** The program of the image, which wants to be the first process, as that of s6-overlay. */
const INIT = `#!/bin/sh
echo "process $$, $(id -un) $(id -u), $HOME in $PWD, $COLOR" >>/dev/stdout
stat -c %u /data /data/file
ls /data
grep CapEff /proc/self/status
if [ "$SERVE" ]; then exec httpd -f -p 8080 -h /data; fi
`;

/** What it says when it runs as under Docker. */
export const OWN_IMAGE_SAYS = `process 1, app 82, /home/app in /data, blue
82
33
file
CapEff:	0000000000000400
`;

/**
 * Makes an image with busybox and a user of its own, whose second layer removes a file of the first.
 *
 * @param directory folder for its files
 * @param settings replace those of its configuration
 * @returns its OCI layout
 */
export async function ownImage(directory: string, settings: object = {}): Promise<string> {
  const busybox = await debianFiles("busybox-static", path.join(cacheDirectory(process.env), "files"));
  const [lower, upper, layout] = ["lower", "upper", "layout"].map((name) => path.join(directory, name)) as [
    string,
    string,
    string,
  ];
  for (const folder of ["bin", "etc", "data"]) fs.mkdirSync(path.join(lower, folder), { recursive: true });
  fs.copyFileSync(path.join(busybox, "bin/busybox"), path.join(lower, "bin/busybox"));
  for (const name of ["sh", "id", "grep", "stat", "ls", "httpd", "usleep"])
    fs.symlinkSync("busybox", path.join(lower, "bin", name));
  fs.writeFileSync(
    path.join(lower, "etc/passwd"),
    "root:x:0:0::/root:/bin/sh\napp:x:82:82::/home/app:/bin/sh\n",
  );
  fs.writeFileSync(path.join(lower, "data/old"), "");
  fs.writeFileSync(path.join(lower, "init"), INIT, { mode: 0o755 });
  fs.mkdirSync(path.join(upper, "data"), { recursive: true });
  fs.writeFileSync(path.join(upper, "data/.wh.old"), "");
  fs.writeFileSync(path.join(upper, "data/file"), "of an image");
  fs.chownSync(path.join(upper, "data"), 82, 82);
  fs.chownSync(path.join(upper, "data/file"), 33, 33);
  const config = {
    Entrypoint: ["/init"],
    Env: ["COLOR=blue", "PATH=/bin"],
    WorkingDir: "/data",
    User: "app",
    ...settings,
  };
  writeLayout(layout, { config, layers: [lower, upper].map(packFiles), annotations: {} });
  return layout;
}
