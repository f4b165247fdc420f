/** `--from`: a deploy takes the images that another environment runs, and builds nothing. */
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { scopeOn } from "../../../client/cluster/environment-scope";
import { queryDigests } from "../../../client/cluster/image-versions";
import { shortDigest } from "../../../client/cluster/pins";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import type { LoginOptions } from "../../../client/cluster/state-copy/declared-clusters";
import { environmentsIn } from "../../../client/stacks/environments";
import { warn } from "../../../client/terminal/print";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { PROMOTED_VARIABLE, type PromotedImages } from "../../../lib/contracts/image-build";
import { deployedClusters } from "../deployed-clusters";
import { newDigests, type Pulled, type Tagged } from "../pull/new-digests";
import { changesOf, resourcesOf } from "../summary/changes";
import { downloadImage } from "./download";
import { type Sides, type Tested, testedImage, testedPin } from "./rules";
import { findSource, type Source } from "./source";

export interface PromotionOptions {
  readonly from?: string;
  /** Set by `withPromotion`. */
  readonly promotion?: Promotion;
}

/** Does the work of a command, with a promotion among its options if it has `--from`. */
export async function withPromotion<Options extends PromotionOptions & LoginOptions>(
  options: Options,
  work: (options: Options) => Promise<void>,
): Promise<void> {
  if (options.from === undefined) return work(options);
  const promotion = new Promotion(await findSource(process.cwd(), options.from, options));
  return work({ ...options, promotion }).finally(() => promotion.end());
}

/** The images of one command. */
export class Promotion {
  /** By their tags. */
  private readonly images = new Map<string, Tested & { readonly isMissing: boolean }>();
  private folder?: string;

  constructor(private readonly source: Source) {}

  /** The name of the other environment. */
  public get from(): string {
    return this.source.name;
  }

  /**
   * Chooses the images from folders for a plan.
   *
   * @param tasks the names of the services and jobs that are deployed
   * @returns for each resource that would build an image, a text for the plan
   * @throws Error with the fix, if one is not the tested image
   */
  public async choose(
    planned: PlannedStack,
    tasks: readonly string[],
    signal: AbortSignal,
  ): Promise<Map<string, string>> {
    const { plan, template } = planned;
    const changes = plan === undefined ? resourcesOf(template) : changesOf(plan, template);
    const stored = await storedDigests(planned, signal);
    const details = new Map<string, string>();
    for (const { address, action, cluster, metadata } of changes) {
      const { build, tasks: users = [] } = metadata.image ?? {};
      if (build === undefined || !users.some((name) => tasks.includes(name))) continue;
      const isNeeded = action === "create" || action === "replace";
      const wanted = { ...build, tasks: users, isNeeded, stored: stored.get(cluster)?.get(build.tag) };
      const tested = testedImage(this.sidesOf(planned, cluster), wanted);
      if (tested !== undefined && tested.digest !== (wanted.stored ?? tested.digest))
        warn(
          `${build.name} is unchanged, so it keeps the image that was built with its own secrets, not that of ${this.from}`,
        );
      if (tested === undefined || !isNeeded) continue;
      const isMissing = wanted.stored === undefined || this.images.get(build.tag)?.isMissing === true;
      this.images.set(build.tag, { ...tested, isMissing });
      details.set(address, `version ${build.tag} from ${this.from}, digest ${shortDigest(tested.digest)}`);
    }
    return details;
  }

  /**
   * Gives tags the digests that they have in the other environment. Those that it does not run stay as they are.
   *
   * @throws Error with the fix, if it runs another tag of the same image
   */
  public digests(planned: PlannedStack, tagged: readonly Tagged[]): Pulled {
    const all = tagged.map((one): Pulled => {
      const { name, resource } = one.task;
      const { digest } = testedPin(this.sidesOf(planned, resource.cluster), name, one.tag) ?? {};
      if (digest !== undefined) return newDigests([one], new Map([[one.tag, { digest }]]));
      const note = `the image of ${name} is not promoted, because ${this.from} has no digest for ${one.tag}`;
      return { pulls: [], pins: [], replaced: [], notes: [note] };
    });
    return {
      pulls: all.flatMap(({ pulls }) => pulls),
      pins: all.flatMap(({ pins }) => pins),
      replaced: all.flatMap(({ replaced }) => replaced),
      notes: all.flatMap(({ notes }) => notes),
    };
  }

  /** Downloads the chosen images that the target's masters lack, and passes all to the next apply's provisioners. */
  public async provide(): Promise<void> {
    const promoted: Record<string, PromotedImages[string]> = {};
    for (const [tag, { image, digest, isMissing }] of this.images) {
      if (isMissing) this.folder ??= fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-images-"));
      const folder = isMissing ? path.join(this.folder as string, tag) : undefined;
      if (folder !== undefined && !exists(folder)) await downloadImage(this.source.cluster, image, folder);
      promoted[tag] = { digest, folder };
    }
    process.env[PROMOTED_VARIABLE] = JSON.stringify(promoted);
  }

  /** Deletes the downloads. */
  public end(): void {
    Reflect.deleteProperty(process.env, PROMOTED_VARIABLE);
    if (this.folder !== undefined) fs.rmSync(this.folder, { recursive: true, force: true });
  }

  private sidesOf({ folder }: PlannedStack, cluster: string | undefined): Sides {
    return { ...this.source, target: { scope: scopeOn(cluster, environmentsIn(folder)) } };
  }
}

/** The digests by tag, for each deployed cluster of a stack. One that does not respond counts as empty; its provisioner checks again. */
async function storedDigests(planned: PlannedStack, signal: AbortSignal) {
  const all = new Map<string | undefined, ReadonlyMap<string, string>>();
  for (const output of await deployedClusters(planned, signal)) {
    const cluster = await withKeyAgents(clusterOf(output, planned.folder));
    all.set(output.name, await queryDigests(cluster).catch(() => new Map<string, string>()));
  }
  return all;
}
