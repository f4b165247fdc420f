import type { Construct } from "constructs";
import { sha256 } from "../../contracts/hash";
import { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";
import { withMetadata } from "../../private/with-metadata";
import type { ApplicationPlan } from "../application-plan";
import { missingVariablesText } from "../../contracts/data-losses";
import { deployedHashOf } from "../../private/construct-paths";

/**
 * Records which variables of an application have values, and stops a plan that lacks one of them. Terraform keeps the old entry of each missing variable,
 * so the condition can read it. Unset and unresolved secrets stop even the first plan. A destroy passes.
 *
 * @param launcher the record is a part of the cluster, so that a deploy of one service writes it too
 */
export function preserveVariables(
  launcher: Construct,
  application: Construct,
  { services, variables, unsetSecrets, envFile, findings }: ApplicationPlan,
): void {
  const { node } = application;
  const missing = [...variables].filter(([, { state }]) => state === "missing").map(([name]) => name);
  const entries = missing.map((name) => `try(self.input.${keyOf(name)}, "")`);
  const lost = `compact([${entries.join(", ")}])`;
  const check = {
    condition: `\${length(${lost}) == 0}`,
    errorMessage: missingVariablesText(terraformLiteral(node.path), `\${join(", ", ${lost})}`),
  };
  const unresolved = findings().find(({ topic }) => topic === "unresolved");
  const secretsChecks = [
    ...(unsetSecrets.length > 0 ? [unsetSecretsText(node.path, unsetSecrets, envFile)] : []),
    ...(unresolved ? [`${node.path}: ${unresolved.text}`] : []),
  ].map((text) => ({
    // A condition must refer to something. The advice for lost values comes first.
    condition: `\${self.input == null || length(${lost}) > 0}`,
    errorMessage: terraformLiteral(text),
  }));
  const postcondition = [...(missing.length > 0 ? [check] : []), ...secretsChecks];
  const record = new TerraformData(launcher, `Variables-${deployedHashOf(application)}`, {
    input: Object.fromEntries(
      [...variables].map(([name, { state }]) => [keyOf(name), state === "set" ? terraformLiteral(name) : ""]),
    ),
    ...(postcondition.length > 0 && {
      lifecycle: { ignoreChanges: missing.map((name) => `input.${keyOf(name)}`), postcondition },
    }),
  });
  withMetadata(record, () => ({ variablesOf: services.map(({ service }) => service.taskName) }));
}

/** Terraform wraps all lines but the indented ones. */
function unsetSecretsText(subject: string, names: readonly string[], file: string): string {
  return (
    `${subject}: these variables look like secrets, and are not set:\n  ${names.join(", ")}\n` +
    `Set them in ${file} or in your shell. If one is meant to be empty, write NAME= in ${file}. ` +
    "Some programs refuse an empty value. To leave one unset, remove it from the Compose file."
  );
}

function keyOf(name: string): string {
  return `has_${/^\w+$/.test(name) ? name : sha256(name).slice(0, 16)}`;
}
