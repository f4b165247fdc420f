import { shellWord } from "../../../lib/contracts/shell-word";
import { CHANGED_BACKEND, REMOTE_REFUSAL, REMOTE_RUNS } from "../../../client/terraform/backend-errors";
import { terraformIn } from "../../../client/terraform/provide-terraform";
import type { Diagnostic } from "../../../client/terraform/diagnostics";
import { Roles } from "../progress/roles";
import type { Cause, FailedCommand } from "./cause";

type Explanation = (error: Diagnostic, failed: FailedCommand) => Cause | undefined;

/** Errors for which Terraform's advice does not fit our commands, by their headings. */
const KNOWN: readonly (readonly [RegExp, Explanation])[] = [
  [/^No value for required variable/, missingVariable],
  [/^Error acquiring the state lock/, heldLock],
  [CHANGED_BACKEND, changedBackend],
  [REMOTE_REFUSAL, remoteRuns],
  [/^Run variables are currently not supported/, remoteRuns],
  [/^No valid credential sources found/, missingCredentials],
  [
    /^Saved plan is stale/,
    () => ({ text: "another deploy has changed the state since the plan was made, so nothing was applied" }),
  ],
  [
    /^Unable to find remote state/,
    () => ({
      text: "it reads the state of a stack that is not deployed; deploy the stack or project with the cluster first",
    }),
  ],
  [/^Failed to persist state to backend/, unsavedState],
  [/instance type is not eligible for Free Tier/, paidType],
  [/ provisioner error$/, changedHostKey],
];

/** The cause of a common error in our terms; undefined for any other error. */
export function knownCause(error: Diagnostic, failed: FailedCommand): Cause | undefined {
  return KNOWN.find(([pattern]) => pattern.test(error.summary))?.[1](error, failed);
}

/** Terraform refuses a key by itself if our own check has seen the machine a moment ago. */
function changedHostKey({ detail }: Diagnostic): Cause | undefined {
  if (!detail.join(" ").includes("knownhosts: key mismatch")) return undefined;
  return {
    text: "a machine has a different host key than the recorded one; nothing was sent to it",
    next: ["npx cdktf-mesos accept-host-key"],
  };
}

/** The types are those of https://github.com/RhinoSecurityLabs/cloudgoat/issues/375 */
function paidType({ address = "" }: Diagnostic, { template }: FailedCommand): Cause | undefined {
  const machine = new Roles(template).of(address);
  if (machine === undefined) return undefined;
  return {
    names: [machine.name],
    text: "AWS's free plan does not allow this instance type",
    details: [
      `Set ${machine.kind}Type to t3.small (2 GiB), c7i-flex.large (4 GiB) or m7i-flex.large (8 GiB), or upgrade to the paid plan.`,
    ],
  };
}

function missingVariable({ detail }: Diagnostic, { template }: FailedCommand): Cause | undefined {
  const name = /variable "([\w-]+)"/.exec(detail.join(" "))?.[1];
  if (name === undefined) return undefined;
  const { description, sensitive, ephemeral } = (template.variable?.[name] ?? {}) as Record<
    string,
    string | undefined
  >;
  // other users of a computer can read arguments
  const [file, option] =
    sensitive || ephemeral
      ? ["secrets.auto.tfvars", ""]
      : ["terraform.tfvars", `, or pass --var ${name}=VALUE`];
  return {
    text: `the variable ${name} has no value; set TF_VAR_${name}, or give it one in ${file}${option}`,
    details: description?.split("\n"),
  };
}

function heldLock({ detail }: Diagnostic, { folder, template }: FailedCommand): Cause | undefined {
  const field = (name: string) => new RegExp(`^ +${name}: +(.*)$`, "m").exec(detail.join("\n"))?.[1];
  const id = field("ID");
  // without a holder, the backend has failed for another reason
  if (id === undefined) return undefined;
  const text = `the state is locked by ${field("Who") ?? "another deploy"} since ${field("Created")?.replace(/\.\d+ \+0000/, "") ?? "an unknown time"}`;
  const { backend = { local: {} }, cloud } = template.terraform ?? {};
  // the lock on a file ends with its process
  if (cloud === undefined && "local" in backend)
    return { text, details: ["Wait until that deploy has ended."] };
  const unlock = `${terraformIn(folder)} force-unlock ${shellWord(id)}`;
  return {
    text,
    details: ["Wait until that deploy has ended. Only if it was killed, remove its lock:", `  ${unlock}`],
  };
}

function changedBackend(_: Diagnostic, { again, command = "" }: FailedCommand): Cause {
  return {
    text: "the backend that keeps the state has changed; undo that change, or move the state there",
    only: ["deploy", "diff", "destroy"].includes(command)
      ? [`${again} --migrate-state`]
      : ["npx cdktf-mesos deploy --migrate-state", again],
  };
}

function remoteRuns(): Cause {
  return {
    text: REMOTE_RUNS,
    details: [
      "To keep the remote runs of a stack without a cluster or tasks, use npx cdktf diff, deploy and destroy instead.",
    ],
  };
}

function missingCredentials(): Cause {
  return {
    text: "no AWS credentials were found; set AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
    details: ["With single sign-on, log in first: aws sso login"],
    next: ["aws sts get-caller-identity"],
  };
}

function unsavedState(_: Diagnostic, { folder, again }: FailedCommand): Cause {
  return {
    text: `the state could not be saved, and is now in ${folder}/errored.tfstate`,
    details: ["Push it before you run anything else, or Terraform loses track of what it has just changed."],
    only: [`${terraformIn(folder)} state push errored.tfstate`, again],
  };
}
