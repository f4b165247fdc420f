import { provisionerIn } from "../../lib/contracts/provisioner-format";
import type { ProvisionerName } from "../../lib/contracts/provisioner-inputs";

/** Matches a provisioner that runs this step with at least this input. */
export function runsStep(name: ProvisionerName, input: object = {}): unknown {
  const asymmetricMatch = (provisioner: { "local-exec"?: { environment?: Record<string, string> } }) => {
    expect(provisionerIn(provisioner["local-exec"]?.environment ?? {}, "template")).toMatchObject({
      name,
      input,
    });
    return true;
  };
  return { asymmetricMatch };
}
