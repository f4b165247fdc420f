import { Command, Option } from "commander";
import { collect } from "./parsers";

/** A command that deploys a copy of the project to simulated machines. */
export function simulationCommand(name: string): Command {
  const image = new Option(
    "--image <archive>",
    "run the image in this archive of 'docker save', 'podman save' or skopeo, under its name; may be given several times",
  );
  return new Command(name)
    .option("--project <directory>", "folder of the cdktf.json", ".")
    .addOption(image.argParser(collect).default([], "only images that are built from folders run"))
    .option("--no-build", "simulate the images of TaskImage.fromFolder, and build and pull nothing")
    .option("--verbose", "print Terraform's own plan and lines");
}
