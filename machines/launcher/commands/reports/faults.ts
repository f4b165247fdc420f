import type { Handler } from "../../api/handler";
import { readLaggards } from "../../feed/laggards";
import { damagedFiles } from "../../model/damage";

/** These are too large to read, or have no form that could be checked. */
const PROGRAMS_AND_IMAGES = ["bin", "lib", "images/blobs", "images/manifests"];

export const faults: Handler<"faults"> = {
  async run(context) {
    const folders = PROGRAMS_AND_IMAGES.map((folder) => `${context.paths.root}/${folder}`);
    const { stdout } = await context.processes.run("find", [...folders, "-type", "f", "-empty"]);
    const empty = stdout.split("\n").filter((path) => path !== "");
    return { damaged: [...empty, ...damagedFiles(context)], behind: readLaggards(context) };
  },
};
