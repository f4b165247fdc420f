import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { type ITerraformDependable, Token } from "cdktf";
import { Construct } from "constructs";
import { folderPath } from "../contracts/artifact-folder";
import { FOLDER_REGISTRY, type ImageBuild } from "../contracts/image-build";
import { PropertyError } from "../errors";
import { dropCircularWaits } from "../private/circular-waits";
import { nameOn } from "../private/environments";
import { SecretSources } from "../private/secret-sources";
import { withMetadata } from "../private/with-metadata";
import { BuildFiles } from "../task/images/build-files";
import { type ImagePlan, imagePlan } from "../task/images/image-plan";
import { ImageRepository } from "../task/images/image-repository";
import { ImageStore } from "../task/images/image-store";
import type { ImageFolder } from "../task/images/task-image";
import { plainMesosRefusal } from "../task/properties/plain-mesos";
import { type LauncherAccess, launcherTriggers, onMasters } from "./launcher-access";
import { otherKeyFiles } from "../ssh/host-logins";
import { localProvisioner } from "../ssh/provisioner";
import { Preparations } from "./preparations";

/** An image, and the resource that builds it and uploads it to the cluster. */
export interface DeployedImage {
  /** With its tag. */
  readonly image: string;
  readonly resource: ITerraformDependable;
  readonly plan: ImagePlan;
  readonly build: ImageBuild;
  /** The resources that install it in services. */
  readonly services: Preparations;
  /** Names of the services and jobs that run it. */
  readonly tasks: string[];
}

/** The part of a `TaskRegistry` that images need. */
interface RegistryForImages extends Construct, LauncherAccess {
  readonly clusterName: string;
  readonly isPlainMesos: boolean;
  agentRoleArns(): readonly string[];
  readonly files: { upload(): NullResource[] };
  readonly tasks: { readonly hasDependsOn: boolean };
}

/** The images from folders that the tasks of a cluster use. Each is built once, however many tasks use it. */
export class FolderImages extends Construct {
  private readonly plans = new Map<ImageFolder, ImagePlan>();
  private readonly byName = new Map<string, DeployedImage>();

  constructor(
    private readonly taskRegistry: RegistryForImages,
    id: string,
  ) {
    super(taskRegistry, id);
  }

  /**
   * Registers the image of a task.
   *
   * @returns its name with the tag
   * @throws ValidationError if the folder cannot be built, or another image has its name
   */
  public add(task: Construct, source: ImageFolder): string {
    const plan = this.plans.get(source) ?? this.plan(task, source);
    if (plan.store === ImageStore.ECR && this.taskRegistry.agentRoleArns().length === 0) {
      throw new PropertyError(
        task,
        "image.store",
        "must be ImageStore.MASTERS on hosts of your own, got ImageStore.ECR; leave it out or, if the cluster is on AWS, " +
          "give 'agentRoleArns' to MesosCluster.fromAttributes",
      );
    }
    if (plan.store === ImageStore.MASTERS && this.taskRegistry.isPlainMesos)
      throw plainMesosRefusal(task, "image", "push the image to a registry, and name it");
    const known = this.byName.get(plan.name) ?? this.deploy(task, plan);
    if (known.plan.tag !== plan.tag || known.plan.store !== plan.store) {
      throw new PropertyError(
        task,
        "image",
        `must have a name of its own, got ${JSON.stringify(plan.name)}, like another image from ` +
          `${JSON.stringify(known.plan.folder)}; give one of them a 'name'`,
      );
    }
    this.plans.set(source, plan);
    this.byName.set(plan.name, known);
    return known.image;
  }

  /** Content of the Dockerfile of an image that was added. */
  public dockerfileOf(source: ImageFolder): string | undefined {
    return this.plans.get(source)?.dockerfile;
  }

  /** The folder from which an image is built, if it is one of these. */
  public sourceOf(image: string): ImagePlan["used"] | undefined {
    return this.find(image)?.plan.used;
  }

  /** Notes that a service or job runs an image, if it is one of these. */
  public addTask(image: string, taskName: string): void {
    this.find(image)?.tasks.push(taskName);
  }

  /** The resource that a task with this image must wait for, if it is one of these. */
  public resourcesOf(image: string): ITerraformDependable[] {
    const found = this.find(image);
    return found === undefined ? [] : [found.resource];
  }

  /**
   * Orders the resources that install one of these images. A job that runs later gets a version only after the services have, so a version
   * that they refuse does not run at night.
   */
  public order(image: string, resource: NullResource, kind: "services" | "jobs"): void {
    const services = this.find(image)?.services;
    if (kind === "services") return services?.add(resource);
    if (services === undefined) return;
    services.addDependent(resource);
    // A service may wait for the job, but only through some task's `dependsOn`. The search for that is slow.
    const { tasks } = this.taskRegistry;
    dropCircularWaits(resource, () => (tasks.hasDependsOn ? services.all : []));
  }

  /** The builds of all images. */
  public get builds(): ImageBuild[] {
    return [...this.byName.values()].map(({ build }) => build);
  }

  private plan(task: Construct, source: ImageFolder): ImagePlan {
    const { ssh } = this.taskRegistry;
    for (const file of [ssh.privateKeyFile, ...otherKeyFiles(ssh)])
      if (!Token.isUnresolved(file)) SecretSources.of(task).addShared(folderPath(file), "private");
    const plan = imagePlan(task, source);
    return { ...plan, name: nameOn(this.taskRegistry.node.scope as Construct, plan.name) };
  }

  private find(image: string): DeployedImage | undefined {
    return [...this.byName.values()].find((one) => one.image === image);
  }

  /** A new master and a repair replace the resource too. It builds only if the store lacks the image. */
  private deploy(task: Construct, plan: ImagePlan): DeployedImage {
    const { taskRegistry } = this;
    const scope = new Construct(this, plan.name);
    const { name, tag, productionTag } = plan;
    const build = { name, tag, productionTag, files: new BuildFiles(scope, "Files", plan).path };
    const ecr =
      plan.store === ImageStore.MASTERS
        ? undefined
        : new ImageRepository(scope, "Repository", taskRegistry.clusterName, plan.name).provisionerInput;
    const image = `${ecr?.url ?? `${FOLDER_REGISTRY}/${plan.name}`}:${plan.tag}`;
    const input = { ...onMasters(taskRegistry), task: task.node.path, build, ecr };
    const resource = new NullResource(scope, "Resource", {
      triggers: { image, ...launcherTriggers(taskRegistry) },
      dependsOn: taskRegistry.files.upload(),
      provisioners: [localProvisioner(scope, "deploy-image", input)],
    });
    const tasks: string[] = [];
    withMetadata(resource, () => ({ image: { build, tasks } }));
    return { image, resource, plan, tasks, build, services: new Preparations() };
  }
}
