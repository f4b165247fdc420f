import * as path from "node:path";
import { build, cacheDirectory, keyOf } from "../../../simulation/lab/cache";
import { installPackages, prepareHost } from "../../../simulation/lab/host";
import { isOnPath } from "../../../client/terminal/find-program";
import type { RunOptions } from "../harness";
import { buildImages, type BuiltImage } from "../images/image-layout";

/** The folder `sdks`, from that of the lab. */
const SDKS = "../../__tests__/drills/roles/sdks";

const DOWNLOADS = path.join(cacheDirectory(process.env), `aws-sdks-${keyOf([SDKS])}`);

/** It has both SDKs, and a client for each. */
export const IMAGE: BuiltImage = {
  image: "aws-clients:1",
  packages: ["python3", "curl", "libstdc++6"],
  files: [DOWNLOADS, path.join(__dirname, "clients")],
  settings: { User: "app", WorkingDir: "/app", Env: ["PATH=/usr/local/bin:/usr/bin:/bin"] },
};

/** Downloads the SDKs unless the cache has them, and builds the image. */
export async function prepareImage({ source, print }: RunOptions): Promise<{ images: string[] }> {
  prepareHost(print);
  installPackages(isOnPath("pip3") ? [] : ["python3-pip"], print);
  await build(DOWNLOADS, `${SDKS}/download`, [], print);
  return { images: await buildImages([IMAGE], source, print) };
}
