/** Lets a deploy replace no more masters at once than their majority can spare. Each master that is missing has a file in a folder. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { progress } from "../../terminal/print";
import { runKind } from "./terraform-run";

/** Masters of one deploy leave at about the same time: how long each waits for the files of the others. */
const WAIT_MS = 2_000;

/** A destroy passes, and so does whatever cannot be recognized: this must never keep a cluster from being removed. */
export async function leaveMajority(input: ProvisionerInputs["leave-majority"]): Promise<void> {
  const { cluster, master, masterCount } = input;
  const folder = folderOf(cluster);
  if (runKind() === "destroy") return fs.rmSync(folder, { recursive: true, force: true });
  const stay = () => returnToMajority({ cluster, master });
  process.once("exit", stay);
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, master), "");
  await sleep(WAIT_MS);
  const [missing, spare] = [fs.readdirSync(folder), Math.floor((masterCount - 1) / 2)];
  if (missing.length <= spare) return void process.off("exit", stay);
  progress(
    [
      `${master} stays: of ${masterCount} masters at most ${spare} may be missing at a time, but these would be: ${missing.join(" ")}.`,
      "Replace them one at a time: terraform apply -replace=ADDRESS. Each deploy ends when the new machine has joined.",
      `A master that is missing by mistake, because it joined from another computer, has a file in ${folder}: remove it.`,
    ].join("\n"),
  );
  process.exitCode = 1;
  // Until the others have counted this one, too.
  await sleep(WAIT_MS);
}

export function returnToMajority({ cluster, master }: ProvisionerInputs["return-to-majority"]): void {
  fs.rmSync(path.join(folderOf(cluster), master), { force: true });
}

/** Clusters of the same name can be in several stacks. */
function folderOf(cluster: string): string {
  const [sum] = execFileSync("cksum", {
    input: `${process.env.PWD ?? process.cwd()}\n`,
    encoding: "utf8",
  }).split(" ");
  return path.join(os.homedir(), ".cdktf-mesos/missing-masters", `${cluster}-${sum}`);
}
