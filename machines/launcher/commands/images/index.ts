import { nodeLargeFiles } from "../../system/large-files";
import type { Commands } from "../command";
import { imageStoreHandlers, keepImages } from "./keep-images";

export const IMAGE_COMMANDS: Commands = {
  "keep-images": keepImages(nodeLargeFiles()),
};

export const IMAGE_STORE_HANDLERS = imageStoreHandlers(nodeLargeFiles());
