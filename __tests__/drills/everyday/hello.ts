import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { debianFiles } from "../../../simulation/lab/programs/package/debian-files";
import { blobOf, buildRegistry } from "../../../simulation/lab/programs/package/image-registry";
import { parseImageName, registryHost } from "../../../simulation/mesos/registry/image-name";

/** Route of the task `hello`. `/` answers with its release, and `/cgi-bin/work` keeps a processor busy for a moment. */
export const HELLO_URL = "http://hello.example.com";

const WORK = `#!/bin/sh
i=0; while [ $i -lt 20000 ]; do i=$((i + 1)); done
printf 'Content-Type: text/plain\\r\\n\\r\\ndone'
`;

/**
 * Builds the image of `hello` from BusyBox, and moves the tag to it. Earlier images stay available by their digests.
 *
 * @param registries the lab's folder with one for each registry
 * @returns the digest
 */
export async function publishHello(
  registries: string,
  release: string,
  name = "example/hello:latest",
): Promise<string> {
  const unpacked = await debianFiles("busybox-static", path.join(cacheDirectory(process.env), "files"));
  const root = fs.mkdtempSync(path.join(registries, "../hello-"));
  const busybox = path.join(root, "bin/busybox");
  fs.chmodSync(root, 0o755);
  fs.cpSync(path.join(unpacked, "bin/busybox"), busybox);
  execFileSync(busybox, ["--install", path.dirname(busybox)]);
  fs.mkdirSync(path.join(root, "site/cgi-bin"), { recursive: true });
  fs.writeFileSync(path.join(root, "site/index.html"), release);
  fs.writeFileSync(path.join(root, "site/cgi-bin/work"), WORK, { mode: 0o755 });
  const image = parseImageName(name);
  const { repository, reference: tag } = image;
  const registry = path.join(registries, registryHost(image));
  const entrypoint = ["/bin/httpd", "-f", "-vv", "-p", "8080", "-h", "/site"];
  await buildRegistry({ names: [repository], tag, root, entrypoint }, registry);
  fs.rmSync(root, { recursive: true });
  return blobOf(fs.readFileSync(path.join(registry, "v2", repository, "manifests", tag))).digest;
}
