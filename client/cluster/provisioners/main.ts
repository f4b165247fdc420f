/** Runs the provisioner that the environment of a `local-exec` names. */
import { constants } from "node:os";
import { withDiskAdvice } from "../../../machines/protocol/full-disk";
import { PROVISIONER_VARIABLE, provisionerIn } from "../../../lib/contracts/provisioner-format";
import type { ProvisionerInputs, ProvisionerName } from "../../../lib/contracts/provisioner-inputs";
import { progress } from "../../terminal/print";
import { checkHostKeys } from "./connect";
import { checkDownloads } from "./check-downloads";
import { checkPrivateKey } from "./check-private-key";
import { cleanHost } from "./clean-host";
import { generateSecret, reportSecret, saveSecret } from "./cluster-secret";
import { needsLaunchers, runWithLaunchers, type WITH_LAUNCHERS } from "./deploy";
import { checkManifest } from "./deploy/manifest";
import { recordRelease } from "./deploy/release";
import { removeVolume } from "./deploy/remove-volume";
import { drainAgent, uninstallLauncher, removeTask } from "./deploy/removals";
import { claimMasters, comparePasswords, storeSecretOnMasters } from "./guard-masters";
import { installNodeJs } from "./install-node-js";
import { leaveMajority, returnToMajority } from "./master-majority";
import { lockArtifacts, requireLock } from "./lock-artifacts";
import { markCopy } from "./mark-copy";
import { onNode } from "./on-node";
import { removeRouter, restoreCertificates } from "./routers";
import { uploadFiles } from "./upload-files";
import { deployImage } from "./deploy-image";
import { tryBuilds } from "./try-builds";
import { EVENTS_VARIABLE } from "../../../machines/protocol/provisioner-events";
import { endingOf } from "./ending";
import { failureEvents } from "./report";

/** A provisioner fails by throwing an error, whose message is printed, or by setting `process.exitCode`. */
const PROVISIONERS: {
  readonly [Name in Exclude<ProvisionerName, keyof typeof WITH_LAUNCHERS>]: (
    input: ProvisionerInputs[Name],
  ) => Promise<void> | void;
} = {
  "drain-agent": drainAgent,
  "check-manifest": checkManifest,
  "record-release": recordRelease,
  "remove-volume": removeVolume,
  "uninstall-launcher": uninstallLauncher,
  "remove-task": removeTask,
  "check-downloads": checkDownloads,
  "check-private-key": checkPrivateKey,
  "generate-secret": generateSecret,
  "report-secret": reportSecret,
  "save-secret": saveSecret,
  "claim-masters": claimMasters,
  "compare-passwords": comparePasswords,
  "keep-secret": storeSecretOnMasters,
  "mark-copy": markCopy,
  "lock-artifacts": lockArtifacts,
  "require-lock": requireLock,
  "on-node": onNode,
  "install-node-js": installNodeJs,
  "upload-files": uploadFiles,
  "deploy-image": deployImage,
  "try-builds": tryBuilds,
  "leave-majority": leaveMajority,
  "return-to-majority": returnToMajority,
  "restore-certificates": restoreCertificates,
  "remove-router": removeRouter,
  "clean-host": cleanHost,
  "check-host-keys": checkHostKeys,
};

async function runProvisioner(): Promise<void> {
  const provisioner = provisionerIn(process.env, "process");
  if (provisioner === undefined)
    throw new Error(`${PROVISIONER_VARIABLE} is not set; only Terraform runs this program`);
  // The input may have secrets, which no other program needs.
  for (const name of Object.keys(process.env))
    if (name.startsWith(PROVISIONER_VARIABLE)) Reflect.deleteProperty(process.env, name);
  const [name, input] = [provisioner.name, provisioner.input as never];
  await (needsLaunchers(name) ? runWithLaunchers(name, input) : PROVISIONERS[name](input));
}

/** Takes over the process: its signals, its output and its exit code. */
export function main(): void {
  // A signal ends the provisioner after its cleanup, unless that listens for it too.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.on(
      signal,
      () => process.listenerCount(signal) === 1 && process.exit(128 + constants.signals[signal]),
    );
  // Terraform may be gone before the provisioner has finished.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);

  // Node would exit with 0 if a provisioner waited for something that can no longer happen.
  let hasEnded = false;
  process.once("beforeExit", () => hasEnded || process.exit(1));
  void runProvisioner()
    .catch(({ message }: Error) => {
      if (message) progress(withDiskAdvice(message));
      process.exitCode ||= 1;
      return message;
    })
    .then((message) => {
      // Only Terraform names the provisioner in an argument. Our command has an ending of its own.
      if (!process.exitCode || process.argv[2] === undefined || process.env[EVENTS_VARIABLE]) return;
      endingOf(failureEvents, message ?? "").forEach(progress);
    })
    .finally(() => (hasEnded = true));
}
