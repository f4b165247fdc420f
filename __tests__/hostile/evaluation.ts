import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Block } from "../support/template";
import { runProgram } from "../support/terraform";

/** A resource or a data source, or a name that exists only within one. */
const OF_RESOURCE = /(?<![\w./-])(?:(?:data\.)?(?:aws|null|terraform)_\w+\.[\w-]+|self(?=\.)|each(?=\.))/g;

/** Lets the real Terraform evaluate templates of many configurations in one run, without providers. */
export class Evaluation {
  private readonly locals = new Map<string, string>();
  private values: unknown[] = [];

  /**
   * Adds a template of a configuration, whose variables get their defaults.
   *
   * @param label for Terraform's errors
   * @returns reads its value after `run`, which is null if it needs a resource or a file
   */
  public add(label: string, configuration: Block, template: string): () => unknown {
    const index = this.locals.size;
    const name = `${label.replace(/\W+/g, "_")}_${index}`;
    this.locals.set(name, `try(${expressionOf(configuration, template)}, null)`);
    return () => this.values[index];
  }

  /** @throws Error if Terraform cannot read a template */
  public async run(): Promise<void> {
    const cwd = mkdtempSync(join(tmpdir(), "cdktf-mesos-"));
    const locals = [...this.locals].map(([name, expression]) => `${name} = ${expression}\n`);
    const results = [...this.locals.keys()].map((name) => `local.${name}`);
    const output = `output "all" {\nsensitive = true\nvalue = jsonencode([${results.join(",\n")}])\n}\n`;
    writeFileSync(join(cwd, "main.tf"), `locals {\nresource = {}\n${locals.join("")}}\n${output}`);
    const terraform = async (...args: string[]) => {
      const { code, output } = await runProgram("terraform", args, {
        cwd,
        env: { PATH: process.env.PATH, CHECKPOINT_DISABLE: "1" },
      });
      if (code !== 0) throw new Error(output);
      return output;
    };
    try {
      await terraform("apply", "-auto-approve", "-no-color");
      this.values = JSON.parse(await terraform("output", "-raw", "all")) as unknown[];
    } finally {
      rmSync(cwd, { recursive: true });
    }
  }
}

/** Variables are replaced by their values and locals by their expressions, so the names of two configurations cannot clash. */
function expressionOf(configuration: Block, value: unknown): string {
  if (typeof value !== "string")
    return `jsondecode(base64decode("${Buffer.from(JSON.stringify(value)).toString("base64")}"))`;
  const template = value.replace(OF_RESOURCE, "local.resource.attribute");
  const own = template.replace(
    /(?<![\w./-])(var|local)\.(?!resource\b)([\w-]+)/g,
    (_, kind: string, name: string) => {
      if (kind === "var") return JSON.stringify(configuration.variable[name].default ?? "a secret");
      // A hash of secrets is slow on purpose.
      return /Hash/.test(name) ? '"hash"' : expressionOf(configuration, configuration.locals[name]);
    },
  );
  // A heredoc has the syntax of a template in JSON, but ends with a line break.
  return /^\$\{(?:(?!\$\{)[^])*\}$/.test(own)
    ? `(${own.slice(2, -1)})`
    : `trimsuffix(<<END\n${own}\nEND\n, "\\n")`;
}
