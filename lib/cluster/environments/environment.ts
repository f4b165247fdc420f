import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { isPreview, PRODUCTION } from "../../contracts/environment-format";
import { ValidationError } from "../../errors";
import { checkedProps } from "../../private/checked-props";
import { environmentsOf, recordEnvironments, registerEnvironments } from "../../private/environments";
import { validateKinds } from "../../private/property-kinds";
import { childOf } from "../../private/shared-children";
import { writeAtSynth } from "../../private/synth-output";
import { TaskRegistry } from "../../deployment/task-registry";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import type { IVolume } from "../../task/volumes/volume";
import type { AnyVolumeProps } from "../add-volume";
import { chosenEnvironment, validateNames } from "./choice";
import { EnvironmentStack } from "./environment-stack";
import { guestCluster } from "./guest-cluster";

/** Properties for `Environment`. */
export interface EnvironmentProps {
  /**
   * The environments besides production, at most 20. Each is a word of at most 12 lower-case letters and digits, like `staging`.
   *
   * A word with `-*`, like `pr-*`, stands for previews such as `pr-12` and `pr-fix-login`. Their names have at most 36 lower-case
   * letters, digits and hyphens.
   */
  readonly names: string[];
}

/** The result of `Environment.use`. */
export interface IEnvironmentCluster extends IMesosCluster {
  /**
   * Adds a volume to the environment, like `addVolume` of the cluster itself.
   *
   * @param volumeName at most 32 lower-case letters, digits and hyphens, beginning with a letter. Another name is another volume
   */
  addVolume(volumeName: string, props?: AnyVolumeProps): IVolume;
}

/**
 * The environment for which the program runs: the one that the command line or `CDKTF_MESOS_ENVIRONMENT` names, or else production.
 *
 * Declare it in production's stack, before all tasks and volumes. For another environment, the synth writes only that one's `stack`.
 */
export class Environment extends Construct {
  /** Its name, like `production`, `staging` or `pr-12`. */
  public readonly name: string;
  /** Whether it is production. */
  public readonly isProduction: boolean;
  /** Whether it is a preview. The volumes of a preview have `deleteOnRemoval` by default. */
  public readonly isPreview: boolean;
  /** The stack for its tasks and volumes: production's own, or a new one with its name. */
  public readonly stack: TerraformStack;

  /** @throws ValidationError if a name is not valid, or the program has tasks or an `Environment` already */
  constructor(scope: Construct, id: string, props: EnvironmentProps) {
    super(scope, id);
    props = checkedProps(this, "EnvironmentProps", props);
    validateKinds(this, props, { required: { names: "texts" }, optional: {} });
    const [production, names] = [TerraformStack.of(this), validateNames(this, props.names)];
    requireFirst(this);
    this.name = chosenEnvironment(this, names);
    this.isProduction = this.name === PRODUCTION;
    this.isPreview = isPreview(this.name);
    const stack = this.isProduction ? production : new EnvironmentStack(production, this.name);
    registerEnvironments({
      names,
      chosen: this.name,
      production: production.node.id,
      stack,
      ownClusters: [],
    });
    writeAtSynth(stack, (folder) => recordEnvironments(stack, folder));
    this.stack = stack;
  }

  /**
   * Gives a cluster for the tasks and volumes in `stack`. Call it once the cluster has its groups of agents and its load balancer.
   *
   * If another environment than production uses the cluster of another stack, the names of its tasks, jobs, applications, volumes and
   * images begin with its own: `web` becomes `staging-web`.
   *
   * @param cluster of any stack of the program
   * @throws ValidationError if it is no cluster
   */
  public use(cluster: IMesosCluster): IEnvironmentCluster {
    if ((cluster as Partial<IMesosCluster> | undefined)?._registry === undefined)
      throw new ValidationError(
        this,
        `'cluster' must be a MesosCluster or a HostCluster, got a value of type ${typeof cluster}`,
      );
    // Each class of cluster has `addVolume`, with the options of its kind.
    if (TerraformStack.of(cluster) === this.stack) return cluster as IEnvironmentCluster;
    return childOf(this.stack, `Cluster-${cluster.clusterName}`, (id) =>
      guestCluster(this.stack, id, cluster),
    );
  }
}

/** An earlier task may have read production's secrets, and has not been checked for its name. */
function requireFirst(environment: Construct): void {
  if (environmentsOf(environment) !== undefined)
    throw new ValidationError(
      environment,
      "a program must have one Environment, got two; list all 'names' in one",
    );
  const [task] = environment.node.root.node
    .findAll()
    .flatMap((one) => (one instanceof TaskRegistry ? one.teardown.names : []));
  if (task !== undefined)
    throw new ValidationError(
      environment,
      `it must come before all tasks, got "${task}" before it; move it up`,
    );
}
