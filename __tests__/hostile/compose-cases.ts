import { join } from "node:path";
import type { TerraformStack } from "cdktf";
import {
  ComposeApplication,
  type ComposeApplicationProps,
  ComposeMount,
  type ComposeServiceOptions,
  TaskSecret,
} from "../../lib";
import { importedCluster, testCluster } from "../support/stacks";
import type { Case } from "./case";

const FILE = join(__dirname, "compose.yaml");

const application = (stack: TerraformStack, props: Partial<ComposeApplicationProps> = {}) =>
  new ComposeApplication(stack, "Blog", { cluster: importedCluster(stack), files: [FILE], ...props });

/** A case for an option of the file's service. */
function option<Value>(
  like: Value,
  options: (value: Value, stack: TerraformStack) => ComposeServiceOptions,
  named?: string,
): Case<Value> {
  return {
    like: [like],
    named,
    put: (stack, value) => void application(stack, { services: { web7: options(value, stack) } }),
  };
}

/** The ways of a text into a `ComposeApplication`. Those within its files are in `__tests__/compose`. */
export const COMPOSE_TEXTS: Record<string, Case<string>> = {
  "ComposeApplication.task.service": {
    like: ["web7"],
    put: (stack, name) => void application(stack).task(name),
  },
  "ComposeApplication.job.service": {
    like: ["migrate7"],
    put: (stack, name) =>
      void application(stack, { services: { web7: { job: true } }, profiles: ["jobs"] }).job(name),
  },
  "ComposeApplicationProps.applicationName": {
    like: ["blog7"],
    put: (stack, applicationName) => void application(stack, { applicationName }),
  },
  "ComposeApplicationProps.files": {
    like: [FILE],
    put: (stack, file) => void application(stack, { files: [file] }),
  },
  "ComposeApplicationProps.envFiles": {
    like: [join(__dirname, "variables.txt")],
    put: (stack, file) => void application(stack, { envFiles: [file] }),
  },
  "ComposeApplicationProps.volumeHost": {
    like: ["agent-2"],
    put: (stack, volumeHost) =>
      void new ComposeApplication(stack, "Blog", {
        cluster: testCluster(stack),
        files: [join(__dirname, "compose-with-volume.yaml")],
        volumeHost,
      }),
  },
  "ComposeApplicationProps.dataFolders": {
    like: ["volumes/old7"],
    put: (stack, folder) => void application(stack, { dataFolders: { "volumes/new": folder } }),
  },
  "ComposeApplicationProps.abandonedData": {
    like: ["blog-data/volumes/old7"],
    put: (stack, name) => void application(stack, { abandonedData: [name] }),
  },
  "ComposeApplicationProps.portCidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) =>
      void new ComposeApplication(stack, "Blog", {
        cluster: testCluster(stack, { router: { cidrs: [] } }),
        files: [FILE],
        portCidrs: [cidr],
      }),
  },
  "ComposeApplicationProps.routeCidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) =>
      void new ComposeApplication(stack, "Blog", {
        cluster: testCluster(stack, { router: { cidrs: [] } }),
        files: [FILE],
        routeCidrs: [cidr],
        services: { web7: { routes: [{ port: 80 }] } },
      }),
  },
  "ComposeApplicationProps.profiles": {
    like: ["other7"],
    put: (stack, name) => void application(stack, { profiles: [name] }),
  },
  "ComposeApplicationProps.services": {
    like: ["web7"],
    put: (stack, name) => void application(stack, { services: { [name]: {} } }),
  },
  "ComposeServiceOptions.agentGroup": option("Large7", (agentGroup) => ({ agentGroup })),
  "ComposeServiceOptions.args": option("an argument", (word) => ({ args: [word] })),
  "ComposeServiceOptions.command": option("a program", (word) => ({ command: [word] })),
  "ComposeServiceOptions.environment": option("a value", (NAME) => ({ environment: { NAME } })),
  "ComposeServiceOptions.ignoreKeys": option("key7", (key) => ({ ignoreKeys: [key] })),
  "ComposeServiceOptions.image": option("org/image:7", (image) => ({ image })),
  "ComposeServiceOptions.mounts": option(
    "/file7",
    (path) => ({ mounts: { [path]: ComposeMount.NONE } }),
    "services.web7.mounts",
  ),
  "ComposeServiceOptions.plainVariables": option("NAME7", (name) => ({ plainVariables: [name] })),
  "ComposeServiceOptions.schedule": option("Mon..Fri 07:17", (schedule) => ({ schedule, timeZone: "UTC" })),
  "ComposeServiceOptions.timeZone": option("Europe/Berlin", (timeZone) => ({ schedule: "03:00", timeZone })),
  "ComposeServiceOptions.secrets": option("A_SECRET", (name, stack) => ({
    secrets: { [name]: TaskSecret.fromVariable(stack, "secret") },
  })),
  "ComposeServiceOptions.secretsVersion": option("a version", (secretsVersion) => ({ secretsVersion })),
  "ComposeServiceOptions.user": option("app:web", (user) => ({ user })),
};

/** The same for numbers. */
export const COMPOSE_NUMBERS: Record<string, Case<number>> = {
  "ComposeServiceOptions.cpus": option(0.7, (cpus) => ({ cpus })),
  "ComposeServiceOptions.memoryMiB": option(77, (memoryMiB) => ({ memoryMiB })),
  "ComposeServiceOptions.replicas": option(7, (replicas) => ({ replicas })),
  "ComposeServiceOptions.startTimeoutSec": option(77, (startTimeoutSec) => ({ startTimeoutSec })),
  "ComposeServiceOptions.timeLimitSec": option(77, (timeLimitSec) => ({ job: true, timeLimitSec })),
};
