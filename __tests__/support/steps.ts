import { stepIn } from "../../lib/contracts/step-format";
import type { StepName } from "../../lib/contracts/step-inputs";

/** Matches a provisioner that runs this step with at least this input. */
export function runsStep(name: StepName, input: object = {}): unknown {
  const asymmetricMatch = (provisioner: { "local-exec"?: { environment?: Record<string, string> } }) => {
    expect(stepIn(provisioner["local-exec"]?.environment ?? {}, "template")).toMatchObject({ name, input });
    return true;
  };
  return { asymmetricMatch };
}
