import type { HostAddresses } from "../hosts/host-stack";
import type { Application } from "./application";

/** `context.labApplications` in the cdktf.json of the lab's copy of the project. */
export interface Declared extends HostAddresses {
  readonly applications: readonly (Pick<Application, "name" | "options"> & { readonly folder: string })[];
}
