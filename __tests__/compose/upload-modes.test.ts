import { chmodSync } from "node:fs";
import { join } from "node:path";
import { accessOfNew } from "../../agent/uploads/modes";
import { DefaultsVersion, type IVolume } from "../../lib";
import { VolumeUpload } from "../../lib/mesos/workloads/volumes/uploads/volume-upload";
import { declare, web } from "./application";
import { writeProject } from "./projects";

it("keeps the modes 750 and 640 of an upload only with V11, which does not count as a change of its files", () => {
  const folder = writeProject({ "compose.yaml": web("volumes: [./site:/srv]"), "site/page": "a" });
  chmodSync(join(folder, "site"), 0o750);
  chmodSync(join(folder, "site/page"), 0o640);
  const uploaded = (defaultsVersion: DefaultsVersion) => {
    const declared = declare("", {}, { files: [folder], defaultsVersion });
    const modes = VolumeUpload.into(declared.application.volume as IVolume)
      .flatMap(({ entries }) => entries)
      .map((entry) => accessOfNew(entry, { uid: 0, gid: 0, mode: 0o755 }).mode);
    return { modes, labels: declared.spec("web").labels };
  };

  const { modes, labels } = uploaded(DefaultsVersion.V10);

  expect(modes).toEqual([0o755, 0o644]);
  expect(uploaded(DefaultsVersion.V11)).toMatchObject({ modes: [0o750, 0o640], labels });
});
