import * as fs from "node:fs";
import * as path from "node:path";
import { readJson } from "../../../lib/contracts/text-file";
import { hasCluster, type StackOutputs } from "./cluster-outputs";

/** The outputs in the state files at cdktf's default place, by stack, if they have a cluster. Reading them needs no synth. */
export function outputsInStateFiles(project: string): Map<string, StackOutputs> {
  // these files belong to the default workspace
  if ((process.env.TF_WORKSPACE || "default") !== "default") return new Map();
  return new Map(
    fs.readdirSync(project).flatMap((file) => {
      const stack = /^terraform\.(.+)\.tfstate$/.exec(file)?.[1];
      if (stack === undefined) return [];
      // Terraform leaves an empty file when it moves a state to another backend.
      const outputs = readJson<{ outputs?: StackOutputs }>(path.join(project, file))?.outputs ?? {};
      return hasCluster(outputs) ? [[stack, outputs] as const] : [];
    }),
  );
}
