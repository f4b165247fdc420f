/** Runs commands on a machine, uploads files, and runs more commands, all in one session. */
import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { print } from "../../terminal/print";
import { connectOne } from "./connect";

export async function onNode({ access, before, files, after }: ProvisionerInputs["on-node"]): Promise<void> {
  const machine = await connectOne(access);
  // If the connection breaks between two files, only the missing last one shows it.
  const last = `uploaded-${randomUUID()}`;
  const packed = [...files, { destination: last, source: "/dev/null" }].flatMap((one) =>
    pack(one.destination, one.source),
  );
  const [receive, input] = files.length === 0 ? [":", ""] : [receiveCommand(last), Buffer.concat(packed)];
  const command = `set -eu; exec 2>&1; { ${before.join("; ") || ":"}; } </dev/null; ${receive}; ${after.join("; ") || ":"}`;
  const { status, failure } = await machine.runWhenUp(command, { input, onLine: print });
  process.exitCode = status;
  if (failure !== undefined) throw new Error(failure.message);
}

/** The machine's scp receives the files, as it does from Terraform. Terraform waits for two answers for each file, and this waits for none. */
function receiveCommand(last: string): string {
  return (
    "mkdir -p -m 700 .cdktf-mesos; " +
    `problem=$({ scp -rt .cdktf-mesos && rm .cdktf-mesos/${last} || echo 'the upload has failed'; } | tr -d '\\000-\\002'); ` +
    '[ -z "$problem" ] || { echo "$problem"; exit 1; }'
  );
}

/** A file or a folder in the protocol of scp, with the modes that Terraform gives. */
function pack(destination: string, source: string): Buffer[] {
  const [name, ...rest] = destination.split("/");
  const folder = (inner: Buffer[]) => [Buffer.from(`D0755 0 ${name}\n`), ...inner, Buffer.from("E\n")];
  if (rest.length > 0) return folder(pack(rest.join("/"), source));
  if (fs.statSync(source).isDirectory())
    return folder(fs.readdirSync(source).flatMap((entry) => pack(entry, `${source}/${entry}`)));
  const content = fs.readFileSync(source);
  return [Buffer.from(`C0644 ${content.length} ${name}\n`), content, Buffer.from([0])];
}
