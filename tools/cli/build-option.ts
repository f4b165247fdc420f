import { Option } from "commander";

/** The option with which images from folders are not built. */
export function noBuildOption(): Option {
  return new Option("--no-build", "simulate the images of TaskImage.fromFolder, and build and pull nothing");
}
