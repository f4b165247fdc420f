import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

/** Contents by their paths. A path that ends in a slash is an empty folder. */
export type Files = Readonly<Record<string, string | Buffer>>;

const parent = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-compose-")));
afterAll(() => fs.rmSync(parent, { recursive: true }));

/** Writes the files of an application into a new folder named `blog`, and returns that. */
export function writeProject(files: Files): string {
  const folder = join(fs.mkdtempSync(join(parent, "project-")), "blog");
  fs.mkdirSync(folder);
  for (const [path, content] of Object.entries(files)) {
    fs.mkdirSync(path.endsWith("/") ? join(folder, path) : dirname(join(folder, path)), { recursive: true });
    if (!path.endsWith("/")) fs.writeFileSync(join(folder, path), content);
  }
  return folder;
}
