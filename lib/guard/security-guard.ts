import { Annotations, type IAspect, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { administratorRoles } from "./tasks";
import { type Configuration, configurationOf, type Resource, resourcesOf } from "./configuration";
import { openMetadata, plainVolumes } from "./machines";
import { openPorts } from "./open-ports";
import { openWay, waysIn } from "./open-ways";
import { unpinned } from "./unpinned";

/** Checks that a `SecurityGuard` makes. */
export enum SecurityCheck {
  /**
   * Ports for administrators, ports that machines of a cluster use among themselves, and the ports of databases must not be open to everybody.
   *
   * For a task, its own port counts, whichever published port, host port or load balancer leads there, on AWS and on your own hosts.
   *
   * Administrators' ports are those of SSH, RDP and Docker's API. A port is open to everybody if its network is larger than a /8. If the
   * network is a variable, the guard checks its default.
   */
  OPEN_PORT = "open-port",
  /** Volumes must be encrypted. */
  VOLUME_ENCRYPTION = "volume-encryption",
  /** The metadata service of instances must require a token (IMDSv2). */
  METADATA_SERVICE = "metadata-service",
  /**
   * Software of machines and images of tasks and jobs must have a fixed version.
   *
   * It refuses images with `latest` or no version, and `artifacts` without a version, a checksum or `allowUnverified`.
   */
  UNPINNED_ARTIFACT = "unpinned-artifact",
  /** A `TaskRole` without a permissions boundary must not allow all actions, or all of IAM, on all resources. */
  ADMINISTRATOR_ROLE = "administrator-role",
}

/** A problem that a `SecurityGuard` found. */
interface Finding {
  readonly check: SecurityCheck;
  readonly path: string;
  /** Description of the problem, without the path. */
  readonly problem: string;
}

/** An accepted problem, with the reason. */
interface Acceptance {
  readonly path: string;
  readonly check: SecurityCheck;
  readonly reason: string;
}

/**
 * An aspect that fails the synth if a construct is insecure: it refuses ports for administrators, for databases or for traffic inside a
 * cluster that are open to everybody, unencrypted volumes, IMDSv1, task roles with all rights, and artifacts without a fixed version.
 *
 * ```ts
 * import { Aspects, type TerraformStack } from "cdktf";
 * import { SecurityGuard } from "cdktf-mesos";
 *
 * declare const stack: TerraformStack;
 * Aspects.of(stack).add(new SecurityGuard());
 * ```
 *
 * Add it to each stack, or to a part of one. It has no effect on cdktf's `App`, which does not pass its aspects on to
 * its stacks.
 */
export class SecurityGuard implements IAspect {
  readonly #accepted: Acceptance[] = [];
  readonly #guarded = new Map<TerraformStack, Set<IConstruct>>();

  /**
   * Accepts a problem that would fail the synth. cdktf prints the reason, and writes it into the manifest of the synthesized
   * stacks.
   *
   * The synth fails if you accept a problem that no longer exists.
   *
   * @param path path of the construct, with which the error begins: `payments/Web`. For a resource that an override of the stack
   *   declares, it is that of the stack
   * @param check check that the construct fails
   * @param reason why this is acceptable, in a sentence
   * @throws Error if the reason is empty, or the problem has been accepted before
   */
  public accept(path: string, check: SecurityCheck, reason: string): void {
    if (reason.trim() === "") {
      throw new Error(`${path}: 'reason' must say why ${check} is accepted, got ${JSON.stringify(reason)}`);
    }
    if (this.#acceptance({ path, check }) !== undefined) {
      throw new Error(`${path}: ${check} must be accepted only once, got ${JSON.stringify(reason)} too`);
    }
    this.#accepted.push({ path, check, reason });
  }

  /** Called by cdktf for every construct. */
  public visit(node: IConstruct): void {
    const stack = TerraformStack.of(node);
    const guarded = this.#guarded.get(stack) ?? new Set();
    if (!this.#guarded.has(stack)) {
      this.#guarded.set(stack, guarded);
      // Validations run after all aspects, which may still change the constructs.
      stack.node.addValidation({ validate: () => this.#refusals(stack, guarded) });
    }
    guarded.add(node);
  }

  #refusals(stack: TerraformStack, guarded: ReadonlySet<IConstruct>): string[] {
    const constructs = new Map([...guarded].map((construct) => [construct.node.path, construct]));
    const findings = findingsOf(stack, constructs);
    for (const finding of findings) {
      const { reason } = this.#acceptance(finding) ?? {};
      if (reason === undefined) continue;
      Annotations.of(constructs.get(finding.path) as IConstruct).addInfo(
        `accepted: ${finding.problem}: ${reason}`,
      );
    }
    return [
      ...findings
        .filter((finding) => this.#acceptance(finding) === undefined)
        .map(({ path, check, problem }) => `${path}: ${problem}, or accept ${check} with a reason`),
      ...this.#accepted
        .filter(({ path }) => constructs.has(path))
        .filter(({ path, check }) => !findings.some((found) => found.path === path && found.check === check))
        .map(({ path, check }) => `${path}: ${check} is accepted, but was not found; remove the acceptance`),
    ];
  }

  #acceptance({ path, check }: Pick<Acceptance, "path" | "check">): Acceptance | undefined {
    return this.#accepted.find((one) => one.path === path && one.check === check);
  }
}

function findingsOf(stack: TerraformStack, constructs: ReadonlyMap<string, IConstruct>): Finding[] {
  const configuration = configurationOf(stack);
  const resources = resourcesOf(configuration).map((one) => [one.path ?? stack.node.path, one] as const);
  const named = (check: (resource: Resource, configuration: Configuration) => string[]) => (one: Resource) =>
    check(one, configuration).map((problem) =>
      one.path === undefined ? `${one.type}.${one.id}: ${problem}` : problem,
    );
  const find = <Part>(
    check: SecurityCheck,
    parts: Iterable<readonly [string, Part]>,
    of: (part: Part) => string[],
  ) => [...parts].flatMap(([path, part]) => of(part).map((problem) => ({ check, path, problem })));
  return [
    ...find(SecurityCheck.OPEN_PORT, resources, named(openPorts)),
    ...find(SecurityCheck.VOLUME_ENCRYPTION, resources, named(plainVolumes)),
    ...find(SecurityCheck.METADATA_SERVICE, resources, named(openMetadata)),
    ...find(SecurityCheck.UNPINNED_ARTIFACT, constructs, unpinned),
    ...find(SecurityCheck.OPEN_PORT, waysIn(stack), openWay),
    ...find(SecurityCheck.ADMINISTRATOR_ROLE, constructs, administratorRoles),
  ].filter(({ path }) => constructs.has(path));
}
