/** Stops a deploy in which a task would get another secret than the user means. */
import { exactSecret } from "../../lib/contracts/terraform-names";
import type { Template } from "../stacks/template";
import { refuseChangedSecrets } from "./exact-secrets";
import { givenValues } from "./variables";

/**
 * @param args of Terraform, with those that set variables
 * @throws Error with the variable's name and the fix
 */
export function checkSecrets(template: Template, args: readonly string[], env: NodeJS.ProcessEnv): void {
  refuseChangedSecrets(template, args, env);
  refuseEmptySecrets(template, args, env);
}

/** A CI system exports an empty text for a secret that it lacks. In a file or an argument, the user has written it on purpose. */
function refuseEmptySecrets(template: Template, args: readonly string[], env: NodeJS.ProcessEnv): void {
  const written = givenValues(args, {});
  const empty = Object.entries(template.variable ?? {}).find(
    ([name, variable]) =>
      env[`TF_VAR_${name}`] === "" &&
      variable?.default !== "" &&
      !written.has(name) &&
      JSON.stringify(template).includes(exactSecret(`var.${name}`)),
  )?.[0];
  if (empty === undefined) return;
  throw new Error(
    `TF_VAR_${empty} is empty, so a task would get an empty secret; give it a value. ` +
      `If it is meant to be empty, write ${empty} = "" in secrets.auto.tfvars`,
  );
}
