import * as fs from "node:fs";
import { join } from "node:path";
import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { writeAtSynth } from "../private/synth-output";
import { shortHash } from "../contracts/short-hash";
import { TaskSecret } from "../task/properties/task-secret";
import { sha256 } from "../contracts/hash";
import type { PlannedService } from "./planning/plan";
import type { ComposeService } from "./planning/service";

interface SecretFile {
  readonly value: Buffer;
  /** Whether it is written in the Compose file itself. */
  readonly isLiteral: boolean;
}

/**
 * The secrets that a synth has read, as files in the stack's folder that only their owner can read. A deploy reads them when it uploads
 * them, so that they are in neither the configuration, a plan nor the state.
 */
export class SecretFiles extends Construct {
  private readonly values = new Map<string, Map<string, SecretFile>>();
  /** Relative to the stack's folder. */
  private readonly path: string;

  /** @param salt the same for all tasks. Otherwise a rename would change a hash, and those of a shared secret together would be a long one */
  constructor(
    scope: Construct,
    id: string,
    private readonly salt: string,
  ) {
    super(scope, id);
    const stack = TerraformStack.of(this);
    this.path = `secrets/${stack.getLogicalId(this.node)}`;
    writeAtSynth(this, (folder) => this.write(join(folder, this.path)));
  }

  /** @param name of a variable, or the path of a file */
  public add({ service: { taskName }, literals }: PlannedService, name: string, value: Buffer): TaskSecret {
    const isLiteral = literals.has(value.toString());
    const file = `${taskName}.${sha256(name).slice(0, 16)}`;
    this.values.set(
      taskName,
      (this.values.get(taskName) ?? new Map<string, SecretFile>()).set(file, { value, isLiteral }),
    );
    return TaskSecret._fromFile(
      `${this.path}/${file}`,
      isLiteral ? value.toString() : undefined,
      sha256(value),
    );
  }

  /**
   * A text for the state that changes with a task's secrets, in all but one of a million cases. A `secretsVersion` stands for the values
   * from outside the Compose file: an edit of that always counts.
   */
  public hashOf({ taskName, options: { secretsVersion } }: ComposeService): string | undefined {
    const values = [...(this.values.get(taskName) ?? [])]
      .filter(([, { isLiteral }]) => isLiteral || secretsVersion === undefined)
      .map(([file, { value }]) => `${file.slice(taskName.length)} ${value.toString("base64")}`);
    if (values.length === 0) return undefined;
    return shortHash(values.sort().join("\n"), this.salt).slice(0, 5);
  }

  private write(folder: string): void {
    fs.rmSync(folder, { recursive: true, force: true });
    if (this.values.size === 0) return;
    fs.mkdirSync(join(folder, ".."), { recursive: true });
    fs.mkdirSync(folder, { mode: 0o700 });
    for (const [file, { value }] of [...this.values.values()].flatMap((files) => [...files]))
      fs.writeFileSync(join(folder, file), value, { mode: 0o600 });
  }
}
