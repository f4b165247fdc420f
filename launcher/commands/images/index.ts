import { nodeLargeFiles } from "../../system/large-files";
import type { Command } from "../command";
import { keepImages } from "./keep-images";
import { listImages } from "./list-images";
import { setImage } from "./set-image";

export const IMAGE_COMMANDS: Readonly<Record<string, Command>> = {
  "keep-images": keepImages(nodeLargeFiles()),
  "list-images": listImages,
  "set-image": setImage,
};
