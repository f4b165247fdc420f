import type { Signature } from "../../../lib/contracts/release-format";
import { warn } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { mastersOf } from "../launcher";
import { newSignature } from "./checkout";

/** A manual change, as `releases` lists it. */
export interface ManualChange {
  /** The name of the command. */
  readonly action: string;
  /** The services and jobs that it concerns. */
  readonly names?: readonly string[];
  /** A few words, like `web=3`. They must have no secret. */
  readonly detail?: string;
  /** @default - the person who runs this command */
  readonly by?: Signature;
}

/** Records a manual change on all masters that answer. It never fails, because the change matters more than its record. */
export async function recordChange(
  cluster: DeployedCluster,
  { by = newSignature(), names = [], ...change }: ManualChange,
): Promise<void> {
  const responses = await mastersOf(cluster).each("record-change", { ...change, names, by });
  // A master without a launcher, or with an earlier one, keeps no history.
  const errors = responses.flatMap(({ error }) => (error?.isMissed || error?.code === "failed" ? error : []));
  if (errors.length === responses.length) warn(`no master has recorded this change: ${errors[0]?.message}`);
}
