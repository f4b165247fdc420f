/** The steps that provisioners run where Terraform runs, with their inputs. `tools/cluster-client/steps` has their code. */
import type { StepAccess } from "./step-access";

export interface StepInputs {
  /** Checks or records the host keys of machines, before Terraform connects to them. */
  "check-host-keys": { readonly access: StepAccess };
}

export type StepName = keyof StepInputs;
