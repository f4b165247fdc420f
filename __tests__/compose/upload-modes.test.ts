import { chmodSync } from "node:fs";
import { join } from "node:path";
import { accessOfNew } from "../../machines/agent/uploads/modes";
import { type IVolume } from "../../lib";
import { VolumeUpload } from "../../lib/task/volumes/uploads/volume-upload";
import { declare, web } from "./application";
import { writeProject } from "./projects";

it("keeps the modes 750 and 640 of an upload", () => {
  const folder = writeProject({ "compose.yaml": web("volumes: [./site:/srv]"), "site/page": "a" });
  chmodSync(join(folder, "site"), 0o750);
  chmodSync(join(folder, "site/page"), 0o640);

  const { volume } = declare("", {}, { files: [folder] }).application;

  const modes = VolumeUpload.into(volume as IVolume)
    .flatMap(({ entries }) => entries)
    .map((entry) => accessOfNew(entry, { uid: 0, gid: 0, mode: 0o755 }).mode);
  expect(modes).toEqual([0o750, 0o640]);
});
