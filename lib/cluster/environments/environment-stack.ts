import { join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { App, DefaultTokenResolver, StringConcat, TerraformStack, Tokenization } from "cdktf";
import { namesIn } from "../../contracts/existence";
import { ValidationError } from "../../errors";
import { stackOverride } from "../../private/stack-overrides";
import { RehearsedStack } from "../imported/rehearsed-stack";
import type { Block, SynthesizedStack } from "../imported/synthesized-project";

type Settings = NonNullable<SynthesizedStack["template"]["terraform"]>;

/**
 * The stack of another environment than production. The synth writes no other: production's stack lacks its tasks in such a run, so a
 * deploy of it would remove them.
 */
export class EnvironmentStack extends TerraformStack {
  constructor(production: TerraformStack, name: string) {
    const app = App.of(production);
    if (app.node.tryFindChild(name) !== undefined)
      throw new ValidationError(
        production,
        `the environment ${name} has the name of a stack; rename one of them`,
      );
    super(app, name);
    this.node.addValidation({ validate: () => [...stateProblems(this, production), ...lostStates(this)] });
    // cdktf lists the stacks before it calls anything of them.
    const synth = app.synth.bind(app);
    app.synth = () => {
      for (const { node } of app.node.findAll().filter((one) => this.excludes(one)))
        node.scope?.node.tryRemoveChild(node.id);
      synth();
    };
  }

  /** cdktf calls this for each value of another stack, which would need a new output there. */
  public override addDependency(dependency: TerraformStack): void {
    if (!this.excludes(dependency)) return super.addDependency(dependency);
    throw new ValidationError(
      this,
      `an environment must not use values of another stack, got one of ${dependency.node.path}; ` +
        "declare that resource or variable in environment.stack, and get the cluster from environment.use",
    );
  }

  private excludes(construct: unknown): boolean {
    return TerraformStack.isStack(construct) && construct !== this && !(construct instanceof RehearsedStack);
  }
}

/** A value as it is in the template of its stack. */
export function resolvedIn<Value>(stack: TerraformStack, value: unknown): Value {
  const resolver = new DefaultTokenResolver(new StringConcat());
  return Tokenization.resolve(value, { scope: stack, resolver }) as Value;
}

/** The place of a stack's state, as in its block `terraform`. Call it once the program is complete. */
export function stateSettings(stack: TerraformStack): Settings {
  const { terraform: own } = resolvedIn<{ terraform: Settings }>(
    stack,
    stack.ensureBackendExists().toTerraform(),
  );
  const overrides = (stackOverride(stack, "terraform") ?? {}) as Settings;
  const types = Object.entries({ ...own.backend, ...overrides.backend });
  const backends = types.flatMap(([type, config]) =>
    config ? [[type, { ...own.backend?.[type], ...config }]] : [],
  );
  return {
    backend: Object.fromEntries(backends) as Record<string, Block>,
    cloud: overrides.cloud ?? own.cloud,
  };
}

/** After a synth, cdktf deletes the folders of all other stacks. The local states of workspaces are in them. */
function lostStates(stack: TerraformStack): string[] {
  const stacks = join(App.of(stack).outdir, "stacks");
  const others = namesIn(stacks).filter((name) => name !== stack.node.id);
  return others
    .map((name) => join(stacks, name, "terraform.tfstate.d"))
    .filter((folder) => namesIn(folder).length > 0)
    .map(
      (folder) =>
        `cdktf would delete the states of the workspaces in ${relative(".", folder)}; ` +
        "move them to a remote backend, or delete the workspaces and use environments instead",
    );
}

function stateProblems(stack: TerraformStack, production: TerraformStack): string[] {
  const [own, other] = [stateSettings(stack), stateSettings(production)];
  const isLocal = ({ backend, cloud }: Settings) => cloud === undefined && backend?.local !== undefined;
  const fix = "give environment.stack a backend whose key or path has environment.name in it";
  if (isDeepStrictEqual(own, other))
    return [`an environment must have a state of its own, got production's; ${fix}`];
  // The next clone would not find it, and create the environment again.
  if (isLocal(own) && !isLocal(other))
    return [`an environment must have a remote state if production has one, got a local one; ${fix}`];
  return [];
}
