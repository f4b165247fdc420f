import { dirname } from "node:path";
import { App, LocalBackend } from "cdktf";
import type { IConstruct } from "constructs";
import { dataFolder } from "./local-state";
import { keepRecordedBackend } from "./recorded-backend";
import { writableStackFolder } from "./synth-output";

/**
 * Lets Terraform go on after the project's folder was renamed. By default, cdktf names each state in that folder by its absolute path.
 *
 * @param scope a construct of the program, once its stacks have their backends
 */
export function followRenamedProject({ node: { root } }: IConstruct): void {
  if (!App.isApp(root)) return;
  for (const backend of root.node.findAll().filter((one) => one instanceof LocalBackend)) {
    const config = backend.toTerraform().terraform.backend.local as Record<string, unknown>;
    const folder = writableStackFolder(backend);
    if (folder === undefined || dirname(String(config.path)) !== process.cwd()) continue;
    // eslint-disable-next-line no-restricted-properties -- Terraform runs with the same variables
    keepRecordedBackend(folder, { type: "local", config }, dataFolder(process.env));
  }
}
