/** Keeps this import path of `cdktf-mesos-tools` working. */
export * from "../../lib/contracts/stray-files";
