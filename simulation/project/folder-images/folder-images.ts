import * as fs from "node:fs";
import * as path from "node:path";
import type { ImageHost } from "../../aws/account/simulated-account";
import { findImage, repositoryOf } from "../../mesos/image";
import { isFolderImage } from "../../mesos/registry/image-name";
import { type Template, allLocalProvisionersOf } from "../../../client/stacks/template";
import { findBuilder, offerBuilder, offerSimulatedBuilder, saveImage } from "./builder";

/** Options for the images that a project builds from folders. */
export interface FolderImagesOptions {
  /** Whether they are built, if this computer has a builder. */
  readonly build: boolean;
  /** Prints a line for people to read. */
  readonly print: (line: string) => void;
  /**
   * Environment of the builder.
   *
   * @default - that of this process
   */
  readonly env?: NodeJS.ProcessEnv;
}

/** The image in the definition of a task, which is JSON inside the stack's JSON. */
const IMAGE = /\\"docker\\":\{\\"name\\":\\"([\w./:@-]+)\\"/g;

/** An image in a private registry of AWS. */
const ECR = /^\d+\.dkr[.-]ecr[.-]/;

/** Lets the stacks of a rehearsal or a lab build images from folders, and gets the images that these work with. */
export class FolderImages {
  private builder?: Promise<string | undefined>;
  private endBuilder?: () => Promise<void>;
  private readonly tried = new Set<string>();

  /** @param folder gets the builder that Terraform's scripts use */
  constructor(
    private readonly host: ImageHost,
    private readonly folder: string,
    private readonly options: FolderImagesOptions,
  ) {}

  /** Call this before Terraform works on stacks. It does nothing unless one of them builds an image. */
  public async prepare(stacks: readonly Template[]): Promise<void> {
    if (!stacks.flatMap(allLocalProvisionersOf).some(({ name }) => name === "deploy-image")) return;
    const builder = await (this.builder ??= this.start());
    if (builder === undefined || this.host.lacks !== undefined) return;
    for (const image of registryImages(JSON.stringify(stacks))) {
      if (!this.tried.has(image) && !this.host.has(image)) await this.bring(builder, image);
      this.tried.add(image);
    }
  }

  /** Ends the builds that still run. */
  public async close(): Promise<void> {
    await this.endBuilder?.();
  }

  private async start(): Promise<string | undefined> {
    const { build, print, env = process.env } = this.options;
    const builder = build ? await findBuilder(env) : undefined;
    if (builder === undefined) {
      const none = env.CDKTF_MESOS_BUILDER
        ? `CDKTF_MESOS_BUILDER is ${JSON.stringify(env.CDKTF_MESOS_BUILDER)}, which does not work`
        : "none of Docker, podman and buildah works on this computer, and a real deploy needs one";
      print(`Your Dockerfiles are not built: ${build ? none : "--no-build"}. Their images are simulated.`);
      offerSimulatedBuilder(this.folder);
      return undefined;
    }
    this.endBuilder = await offerBuilder(builder, this.folder, withoutMetadata(env));
    print(`Your Dockerfiles are built with ${builder}. To skip that, add --no-build.`);
    if (this.host.lacks === undefined) this.host.runFolderImages();
    else
      print(
        `Their images are uploaded, but simulated ones run in their place: that needs ${this.host.lacks}.`,
      );
    return builder;
  }

  /** A real application needs its real database. */
  private async bring(builder: string, image: string): Promise<void> {
    const { print, env = process.env } = this.options;
    const archive = path.join(this.folder, "image.tar");
    try {
      if (ECR.test(image))
        throw new Error(
          "a rehearsal does not log in to Amazon ECR; save the image, and give it with --image",
        );
      this.host.check?.(image);
      print(`getting ${image} with ${builder}`);
      await saveImage(builder, image, archive, withoutMetadata(env));
      await this.host.add(archive, image);
    } catch (error) {
      print(`${image} cannot run here, so tasks that need it may fail: ${(error as Error).message}`);
    } finally {
      fs.rmSync(archive, { force: true });
    }
  }
}

/** The images of registries that stacks name. Sock Shop's simulated services work only with each other, so they stay simulated. */
function registryImages(stacks: string): string[] {
  const named = [...new Set([...stacks.matchAll(IMAGE)].map(([, image = ""]) => image))];
  const hasShop = named.some((image) => repositoryOf(image).startsWith("weaveworksdemos/"));
  return named.filter((image) => !isFolderImage(image) && !(hasShop && findImage(image) !== undefined));
}

/** A builder's credential helpers may be programs of AWS. */
function withoutMetadata(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return { ...env, AWS_EC2_METADATA_DISABLED: "true" };
}
