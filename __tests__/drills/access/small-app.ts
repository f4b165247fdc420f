import * as fs from "node:fs";
import * as path from "node:path";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { debianFiles } from "../../../simulation/lab/programs/package/debian-files";
import { buildRegistry } from "../../../simulation/lab/programs/package/image-registry";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { declareOnly } from "../../../development/package/declare-services";
import { NOTES_IMAGE } from "./program";

/** The only service of Sock Shop that runs. */
export const SERVICE = "payment";

/** Makes the app in a project's copy small: one service in the stack `sock-shop`, and the task of `program.ts` in `mesos`. */
export function declareSmallApp(project: string): void {
  declareOnly(project, [SERVICE]);
  const file = path.join(project, "main.ts");
  const main = fs
    .readFileSync(file, "utf8")
    .replace("function main", 'import * as lab from "./__tests__/drills/access/program";\n$&')
    .replace("const app =", "lab.useLabAuthority();\n$&")
    .replace("app.synth();", "lab.addNotes(app);\n$&");
  fs.writeFileSync(file, main);
}

/** Puts the image of that task into the lab's registry. */
export async function publishNotesImage({ directory, standIns }: LabPlace): Promise<void> {
  const root = path.join(directory, "notes-image");
  const busybox = await debianFiles("busybox-static", path.join(cacheDirectory(process.env), "files"));
  fs.cpSync(path.join(busybox, "bin/busybox"), path.join(root, "bin/busybox"));
  const { registry, name, tag } = NOTES_IMAGE;
  await buildRegistry({ names: [name], tag, root, entrypoint: [] }, path.join(standIns.artifacts, registry));
}
