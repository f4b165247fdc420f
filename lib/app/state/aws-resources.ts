import { attempt } from "../../contracts/attempt";
import { readJson } from "../../contracts/text-file";

interface State {
  readonly resources?: readonly { readonly mode: string; readonly type: string }[];
}

/** Whether a local state has resources in AWS. A missing or broken file counts as empty, because Terraform reports the problem. */
export function hasAwsResources(stateFile: string | undefined): boolean {
  if (stateFile === undefined) return false;
  return (
    attempt(() =>
      readJson<State>(stateFile)?.resources?.some(
        ({ mode, type }) => mode === "managed" && type.startsWith("aws_"),
      ),
    ) ?? false
  );
}
