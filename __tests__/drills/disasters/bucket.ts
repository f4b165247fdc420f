import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";
import { within } from "../../../simulation/lab/within";
import { findProgram } from "../../../client/terminal/find-program";
import { shellWord } from "../../../lib/contracts/shell-word";

const run = promisify(execFile);

const SEAWEEDFS_VERSION = "4.18";
const S3_PORT = 8333;

/** The variables with which restic opens the repository. */
export const BUCKET = {
  RESTIC_REPOSITORY: `s3:http://${WEB_ADDRESS}:${S3_PORT}/backups`,
  RESTIC_PASSWORD: "canary-of-the-backups",
  AWS_ACCESS_KEY_ID: "backups",
  AWS_SECRET_ACCESS_KEY: "canary-of-the-bucket",
};

/** The same as the start of a command line. */
export const WITH_BUCKET = Object.entries(BUCKET)
  .map(([name, value]) => `${name}=${value}`)
  .join(" ");

/** Installs SeaweedFS into the cache unless it is there, and returns its folder. */
export async function provideSeaweedFs(): Promise<string> {
  const cached = path.join(__dirname, "../../../.ci/cached");
  return (await run("bash", [cached, "seaweedfs", SEAWEEDFS_VERSION])).stdout.trim();
}

/**
 * Starts an S3 server in the lab's network. It ends with the lab.
 *
 * @returns a `restic` for this computer that runs in that network
 */
export async function startBucket({ lab: { network }, directory }: LabPlace): Promise<string> {
  const script = [
    path.join(__dirname, "serve-bucket.sh"),
    await provideSeaweedFs(),
    WEB_ADDRESS,
    `${S3_PORT}`,
  ];
  const { pid } = network.start(["unshare", "--mount", "bash", ...script], { env: BUCKET, stdio: "ignore" });
  await within(180, "SeaweedFS", async () => (await network.connect(WEB_ADDRESS, S3_PORT)).destroy());
  const restic = path.join(directory, "restic");
  const line = `exec nsenter --target ${pid} --net ${shellWord(findProgram("restic"))} "$@"`;
  fs.writeFileSync(restic, `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  return restic;
}

/** The ids of all backups as restic itself lists them, the oldest first. */
export async function backupIds(restic: string): Promise<string[]> {
  const env = { PATH: process.env.PATH, ...BUCKET };
  const { stdout } = await run(restic, ["snapshots", "--no-lock", "--no-cache", "--json"], { env });
  return (JSON.parse(stdout) as { short_id: string; time: string }[])
    .sort((one, other) => Date.parse(one.time) - Date.parse(other.time))
    .map(({ short_id: id }) => id);
}
