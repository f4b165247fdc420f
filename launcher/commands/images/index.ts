import { nodeLargeFiles } from "../../system/large-files";
import type { Commands } from "../command";
import { keepImages } from "./keep-images";
import { listImages } from "./list-images";
import { setImage } from "./set-image";

export const IMAGE_COMMANDS: Commands = {
  "keep-images": keepImages(nodeLargeFiles()),
  "list-images": listImages,
  "set-image": setImage,
};
