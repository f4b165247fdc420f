import { readFileSync } from "node:fs";
import { join } from "node:path";

const DOCS = join(__dirname, "../../docs");

/** File of the guide, which has the IAM policy for the default settings. */
export const GUIDE_FILE = join(DOCS, "deploy-to-mesos-using-cni.md");

/** The policy in the guide. */
export const POLICY_BLOCK = /(?<=```json\n)\{\n {2}"Version"[^]*?(?=```)/;

/** API actions that the policy in the guide allows, such as `iam:CreateRole`. */
export function guideActions(): string[] {
  const policy = JSON.parse(POLICY_BLOCK.exec(readFileSync(GUIDE_FILE, "utf8"))?.[0] ?? "{}") as {
    readonly Statement: readonly { readonly Action: string | readonly string[] }[];
  };
  return policy.Statement.flatMap(({ Action }) => Action);
}

/** API actions that the manual names for the other settings. */
export function settingsActions(): string[] {
  return actionsIn(readFileSync(join(DOCS, "reference/aws-permissions.md"), "utf8"));
}

/** API actions that a text names in backticks. */
export function actionsIn(text: string): string[] {
  return [...text.matchAll(/`([a-z0-9]+:[A-Z*][A-Za-z*]*)`/g)].map(([, action = ""]) => action);
}
