import { cpSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { PROJECT_COPIES } from "../../contracts/context-keys";
import { terraformLiteral } from "../../private/terraform-literal";
import type { SynthesizedStack } from "./synthesized-project";

/** The folder in which a simulation has synthesized another project, if it has: see `simulation/project/other-projects.ts`. */
export function copyOf(scope: Construct, project: string): string | undefined {
  return (scope.node.tryGetContext(PROJECT_COPIES) as Record<string, string> | undefined)?.[project];
}

/** A stack of another project, which a rehearsal deploys first, with an empty state of its own. */
export class RehearsedStack extends TerraformStack {
  /** Adds the stack and those that it needs to the program, unless they are there. */
  public static add(scope: Construct, project: string, source: SynthesizedStack): RehearsedStack {
    const { root } = scope.node;
    const added = root.node.children.filter((one) => one instanceof RehearsedStack);
    const known = added.find((one) => one.source.folder === source.folder);
    if (known !== undefined) return known;
    const name = `${basename(project).replace(/\W+/g, "_")}-${source.name}`;
    const id = root.node.tryFindChild(name) ? `${name}-${added.length + 1}` : name;
    const stack = new RehearsedStack(root, id, project, source);
    for (const needed of source.needs()) stack.addDependency(RehearsedStack.add(scope, project, needed));
    return stack;
  }

  /** Absolute path of its state. */
  public readonly stateFile = resolve(`terraform.${this.node.id}.tfstate`);

  private constructor(
    scope: Construct,
    id: string,
    private readonly project: string,
    private readonly source: SynthesizedStack,
  ) {
    super(scope, id);
    const { synthesizer } = this;
    this.synthesizer = {
      synthesize: (session) => {
        synthesizer.synthesize(session);
        copyAssets(source.folder, join(session.outdir, session.manifest.forStack(this).workingDirectory));
      },
    };
  }

  public override toTerraform(): object {
    const { terraform, data, ...rest } = this.source.template;
    const readers = { ...data?.terraform_remote_state };
    for (const { source, stateFile } of this.dependencies as RehearsedStack[]) {
      const name = `cross-stack-reference-input-${source.name}`;
      if (name in readers)
        readers[name] = { backend: "local", config: { path: terraformLiteral(stateFile) } };
    }
    return {
      ...rest,
      "//": { ...rest["//"], copiedFrom: this.project },
      terraform: { ...terraform, cloud: undefined, backend: { local: { path: this.stateFile } } },
      data: data?.terraform_remote_state ? { ...data, terraform_remote_state: readers } : data,
    };
  }
}

/** Leaves out everything that leads to the real state: Terraform's own folders, and loose files such as overrides. */
function copyAssets(from: string, to: string): void {
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (!entry.isDirectory() || /^\.|tfstate/.test(entry.name)) continue;
    const target = join(to, entry.name);
    rmSync(target, { recursive: true, force: true });
    // these folders may hold secrets
    mkdirSync(target, { mode: 0o700 });
    cpSync(join(from, entry.name), target, { recursive: true, verbatimSymlinks: true });
  }
}
