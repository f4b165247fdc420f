import { nodeLargeFiles } from "../../system/large-files";
import type { Commands } from "../command";
import { keepImages } from "./keep-images";

export const IMAGE_COMMANDS: Commands = {
  "keep-images": keepImages(nodeLargeFiles()),
};
