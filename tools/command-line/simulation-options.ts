import { Option } from "commander";

/** The option with which images of people's own run. */
export function imageOption(): Option {
  return new Option(
    "--image <archive>",
    "run the image in this archive of 'docker save', 'podman save' or skopeo, under its name; may be given several times",
  )
    .argParser((archive, others: readonly string[] = []) => [...others, archive])
    .default([], "only simulated images run");
}

/** The option with which images from folders are not built. */
export function noBuildOption(): Option {
  return new Option("--no-build", "simulate the images of TaskImage.fromFolder, and build and pull nothing");
}
