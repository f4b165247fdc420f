import { eventIn, type ProvisionerEvent } from "../../machines/protocol/provisioner-events";
import { printable } from "../terminal/text";

/** An action on a resource, as a plan names it. */
export type Action = "create" | "update" | "delete";

/** A line that `terraform apply` prints about a resource. */
export type ApplyLine = { readonly address: string } & (
  | { readonly kind: "begun" | "ended"; readonly action: Action }
  /** `script` is the start of a provisioner, and `note` one of Terraform's other lines. */
  | { readonly kind: "script" | "note" }
  | { readonly kind: "output"; readonly text: string }
  | { readonly kind: "event"; readonly event: ProvisionerEvent }
);

const NAME = String.raw`[\w-]+\.[\w-]+(?:\[(?:\d+|"(?:[^"\\]|\\.)*")\])?`;

/** It matches only at the start, so that the output of a task cannot pass for a line of Terraform. */
const LINE = new RegExp(
  String.raw`^((?:${NAME}\.)*?(?:data\.|ephemeral\.)?${NAME})(?: \(deposed object \w+\))?( \([\w-]+\))?:(?: (.*))?$`,
);

const ACTIONS: readonly (readonly [Action, begun: string, ended: string])[] = [
  ["create", "Creating...", "Creation complete"],
  ["update", "Modifying...", "Modifications complete"],
  ["delete", "Destroying...", "Destruction complete"],
];

/** Terraform's notes among the output of a provisioner. */
const NOTE =
  /^(?:Executing: |Connecting to |Connected!|Using configured (?:bastion|proxy) host|\(output suppressed due to | {2}(?:Host|User|Password|Private key|Certificate|SSH Agent|Checking Host Key|Target Platform): |$)/;

/** Parses a line of `terraform apply`; undefined if it is not about a resource. Its texts are safe to print. */
export function applyLine(line: string): ApplyLine | undefined {
  const [, address, provisioner, text = ""] = LINE.exec(printable(line)) ?? [];
  if (address === undefined) return undefined;
  const event = provisioner === undefined ? undefined : eventIn(text, printable);
  if (event !== undefined) return { address, kind: "event", event };
  if (provisioner !== undefined)
    return NOTE.test(text) ? { address, kind: "note" } : { address, kind: "output", text };
  for (const [action, begun, ended] of ACTIONS) {
    if (text.startsWith(begun)) return { address, kind: "begun", action };
    if (text.startsWith(ended)) return { address, kind: "ended", action };
  }
  return { address, kind: text.startsWith("Provisioning with ") ? "script" : "note" };
}

/** The event of a provisioner in such a line, if it has one. */
export function provisionerEventIn(line: string): ProvisionerEvent | undefined {
  const parsed = applyLine(line);
  return parsed?.kind === "event" ? parsed.event : undefined;
}
