import * as fs from "node:fs";
import { join } from "node:path";
import { TerraformStack, Testing } from "cdktf";
import { metadataOf } from "../../../client/stacks/template";
import { Environment, type IMesosCluster } from "../../../lib";
import type { ImageBuild } from "../../../lib/contracts/image-build";
import { writeProject } from "../../compose/projects";
import { importedCluster } from "../../support/stacks";

export const TOKEN = "npm_4c1f09a2be47d904";

/** What a synth has written. */
export interface Synthesized {
  readonly outdir: string;
  /** With the absolute path of their files. */
  readonly builds: readonly ImageBuild[];
  readonly warnings: readonly string[];
}

/** Synthesizes a program with the environments production and staging. */
export function synth(
  declare: (stack: TerraformStack, cluster: IMesosCluster) => unknown,
  { environment = "production", outdir = writeProject({}) } = {},
): Synthesized {
  process.env.CDKTF_MESOS_ENVIRONMENT = environment;
  try {
    const app = Testing.app({ outdir });
    const { stack } = new Environment(new TerraformStack(app, "blog"), "Environment", { names: ["staging"] });
    declare(stack, importedCluster(stack));
    app.synth();
    const folder = join(outdir, "stacks", stack.node.id);
    const template = JSON.parse(fs.readFileSync(join(folder, "cdk.tf.json"), "utf8"));
    const entries = stack.node.findAll().flatMap(({ node }) => node.metadata);
    return {
      outdir,
      builds: [...metadataOf(template).values()].flatMap(({ image }) =>
        image?.build ? [{ ...image.build, files: join(folder, image.build.files) }] : [],
      ),
      warnings: entries.filter(({ type }) => type === "@cdktf/warn").map(({ data }) => String(data)),
    };
  } finally {
    delete process.env.CDKTF_MESOS_ENVIRONMENT;
  }
}

/** The files below a folder that contain a text. */
export function filesWith(text: string, folder: string): string[] {
  return fs
    .readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((name) => join(folder, name))
    .filter((file) => fs.lstatSync(file).isFile() && fs.readFileSync(file).includes(text));
}
