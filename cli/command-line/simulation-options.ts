import { Option } from "commander";
import { collect } from "./parsers";

/** The option `--image`, which runs the user's own images in a simulation. */
export function imageOption(): Option {
  return new Option(
    "--image <archive>",
    "run the image in this archive of 'docker save', 'podman save' or skopeo, under its name; may be given several times",
  )
    .argParser(collect)
    .default([], "only simulated images run");
}

/** The option `--no-build`, which simulates images from folders. */
export function noBuildOption(): Option {
  return new Option("--no-build", "simulate the images of TaskImage.fromFolder, and build and pull nothing");
}
