/** How the input of a provisioner travels in the environment of its `local-exec`. */
import type { MachineAccess } from "./provisioner-access";
import type { ProvisionerInputs, ProvisionerName } from "./provisioner-inputs";

/** The name and the input of a provisioner. */
export type ProvisionerCall = {
  [Name in ProvisionerName]: { readonly name: Name; readonly input: ProvisionerInputs[Name] };
}[ProvisionerName];

/** Prefix of all variables of a provisioner. They may have secrets. */
export const PROVISIONER_VARIABLE = "CDKTF_MESOS_STEP";

/** Linux allows 128 KiB in a variable, so a longer JSON text continues in further ones. */
const PART = /[^]{1,30000}/gu;

const partVariable = (index: number): string =>
  index === 0 ? PROVISIONER_VARIABLE : `${PROVISIONER_VARIABLE}_PART_${index}`;

/** Takes the place of a value that only Terraform knows, and that is no text. It holds a template for that value in JSON. */
export interface JsonTemplate {
  readonly $json: string;
}

/**
 * A provisioner's environment: one variable with JSON, and one for each text that Terraform evaluates, as its result may need escapes.
 */
export function provisionerEnvironment(call: {
  name: ProvisionerName;
  input: unknown;
}): Record<string, string> {
  const templates = new Map<string, string>();
  const json = JSON.stringify(call, (_, value: unknown) => {
    if (typeof value !== "string" || !/[$%]\{/.test(value)) return value;
    if (!templates.has(value)) templates.set(value, `${PROVISIONER_VARIABLE}_${templates.size}`);
    return { $text: templates.get(value) };
  });
  const parts = (json.match(PART) ?? []).map((part, index) => [part, partVariable(index)] as const);
  return Object.fromEntries([...parts, ...templates].map(([text, name]) => [name, text]));
}

/**
 * The provisioner in an environment, if there is one.
 *
 * @param source `template` for a provisioner in `cdk.tf.json`: its texts are not evaluated, and it may have a `JsonTemplate`
 */
export function provisionerIn(
  environment: Readonly<Record<string, unknown>>,
  source: "process" | "template",
): ProvisionerCall | undefined {
  let json = "";
  for (let index = 0; typeof environment[partVariable(index)] === "string"; index++)
    json += environment[partVariable(index)] as string;
  if (json === "") return undefined;
  return JSON.parse(json, (_, value: { $text?: string; $json?: string } | null) => {
    if (value?.$text !== undefined) return environment[value.$text];
    return value?.$json !== undefined && source === "process" ? (JSON.parse(value.$json) as unknown) : value;
  }) as ProvisionerCall;
}

/** The machines that the program names for a provisioner. */
export function machinesIn({ input }: ProvisionerCall): readonly MachineAccess[] {
  return "access" in input && input.access && "machines" in input.access ? input.access.machines : [];
}
