import { nodeLargeFiles } from "../../system/large-files";
import type { Commands } from "../command";
import { keepImages } from "./keep-images";
import { listImages } from "./list-images";
import { currentPin } from "./list-pins";
import { noteFailure } from "./note-failure";

export const IMAGE_COMMANDS: Commands = {
  "keep-images": keepImages(nodeLargeFiles()),
  "list-images": listImages,
  "current-pin": currentPin,
  "note-failure": noteFailure,
};
