import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";
import { BuildFiles } from "./images/build-files";
import { type ImagePlan, imagePlan } from "./images/image-plan";
import type { ImageFolder } from "./images/task-image";
import { launcherTriggers, withLaunchers } from "./installation";
import type { Launcher } from "./launcher";
import { checkHostKeys } from "./ssh/host-keys";

/** Stands for the masters in the name of an image. No registry has this name, and the scripts of masters and agents know it. */
const MASTERS = "cdktf-mesos.local";

/** An image, and the resource that builds it and brings it to the cluster. */
export interface DeployedImage {
  /** With its tag. */
  readonly image: string;
  readonly resource: ITerraformDependable;
}

/** The images from folders that the tasks of a cluster use. Each is built once, however many tasks use it. */
export class FolderImages extends Construct {
  private readonly plans = new Map<ImageFolder, ImagePlan>();
  private readonly byName = new Map<string, DeployedImage & { readonly plan: ImagePlan }>();

  constructor(
    private readonly launcher: Launcher,
    id: string,
  ) {
    super(launcher, id);
  }

  /**
   * Registers the image of a task.
   *
   * @returns its name with the tag
   * @throws ValidationError if the folder cannot be built, or another image has its name
   */
  public add(task: Construct, source: ImageFolder): string {
    const plan = this.plans.get(source) ?? imagePlan(task, source);
    const known = this.byName.get(plan.name) ?? { ...this.onMasters(plan), plan };
    if (known.plan.tag !== plan.tag) {
      throw new ValidationError(
        task,
        `'image' must have a name of its own, got ${JSON.stringify(plan.name)}, like another image from ` +
          `${JSON.stringify(known.plan.folder)}; give one of them a 'name'`,
      );
    }
    this.plans.set(source, plan);
    this.byName.set(plan.name, known);
    return known.image;
  }

  /** The resource that a task with this image must wait for, if it is one of these. */
  public resourcesOf(image: string): ITerraformDependable[] {
    return [...this.byName.values()].filter((one) => one.image === image).map(({ resource }) => resource);
  }

  /** A new master and a repair replace the resource too. It builds only if no master has the image. */
  private onMasters(plan: ImagePlan): DeployedImage {
    const { launcher } = this;
    const scope = new Construct(this, plan.name);
    const files = new BuildFiles(scope, "Files", plan);
    const image = `${MASTERS}/${plan.name}:${plan.tag}`;
    const resource = new NullResource(scope, "Resource", {
      triggers: { image, ...launcherTriggers(launcher) },
      dependsOn: launcher.upload(),
      provisioners: [
        checkHostKeys(scope, launcher.ssh, launcher.hosts),
        withLaunchers(scope, launcher, "deploy-image", `${image} "\${path.module}/${files.path}"`),
      ],
    });
    return { image, resource };
  }
}
