/** Connects the two ends of uploads into a volume. Each folder has a manifest, and the program that `machines/agent/uploads/request.ts` describes. */
import { execFileSync, spawn } from "node:child_process";
import { PassThrough, type Readable } from "node:stream";
import { exists } from "../../../lib/contracts/existence";
import type { MountedUploads } from "../../../lib/contracts/deploy-provisioners";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import type { UploadCheck } from "../../../lib/contracts/upload-format";
import { type Outcome, outputOf } from "../ssh/machine";
import { connectOne } from "./connect";
import type { Uploads } from "./deploy/update";
import { whileRebooting } from "./reboots";

type Upload = MountedUploads & { readonly verb: ProvisionerInputs["upload-files"]["verb"] | keyof Uploads };

export async function uploadFiles({ access, folders, run, verb }: Upload): Promise<void> {
  const agent = await connectOne(access, { checksHostKeys: true });
  for (const folder of folders) {
    const program = `${folder}/upload.cjs`;
    if (!exists(program))
      throw new Error("another synth has changed the files to upload since this plan was made; deploy again");
    const receiver = execFileSync(process.execPath, [program, "command"], { encoding: "utf8" });
    const request = (what: string, parts = "") =>
      agent.run(receiver, { input: () => requestOf([program, what], run, parts) });
    const upload = async (): Promise<Outcome> => {
      const survey = await request("survey");
      return survey.status === 0 ? request("send", survey.stdout) : survey;
    };
    // After a lost connection, an upload goes on where it stopped.
    const outcome = await whileRebooting("the agent", async () => {
      if (verb !== "ensure") return verb === "upload" ? upload() : request(verb);
      const check = await request("check");
      return check.status === 0 && (JSON.parse(check.stdout) as UploadCheck).isOutdated ? upload() : check;
    });
    outputOf(outcome, "the upload");
  }
}

/** If the program fails, it prints why, and the agent refuses the request as incomplete. */
function requestOf(args: readonly string[], run: string, parts: string): Readable {
  const env = { ...process.env, MESOS_UPLOADS_RUN: run };
  const child = spawn(process.execPath, args, { env, stdio: ["pipe", "pipe", "inherit"] });
  child.stdin.on("error", () => undefined).end(parts);
  return child.stdout.pipe(new PassThrough()).once("close", () => child.kill());
}
