import { nodeLargeFiles } from "../../system/large-files";
import type { Commands } from "../command";
import { keepImages } from "./keep-images";
import { listImages } from "./list-images";

export const IMAGE_COMMANDS: Commands = {
  "keep-images": keepImages(nodeLargeFiles()),
  "list-images": listImages,
};
