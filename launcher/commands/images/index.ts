import { nodeLargeFiles } from "../../system/large-files";
import type { Commands } from "../command";
import { keepImages } from "./keep-images";
import { listImages } from "./list-images";
import { currentPin, listPins } from "./list-pins";
import { noteFailure } from "./note-failure";
import { setImage } from "./set-image";

export const IMAGE_COMMANDS: Commands = {
  "keep-images": keepImages(nodeLargeFiles()),
  "list-images": listImages,
  "list-pins": listPins,
  "current-pin": currentPin,
  "note-failure": noteFailure,
  "set-image": setImage,
};
