/**
 * Refuses a plain apply with a stale state, and marks the masters' copy as outdated, before the first login. A resource could not do this:
 * it would be a change in every plan, and would come after the removals.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { exists } from "../../../lib/contracts/existence";
import { STATE_COPY_FILE, type StateCopySettings } from "../../../lib/contracts/state-copy-format";
import type { DeclaredAccess } from "../../../lib/contracts/provisioner-access";
import { provisionerEnvironment } from "../../../lib/contracts/provisioner-format";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { textOf } from "../../ssh-keys/read-key";
import { personIn } from "../releases/checkout";
import { BRIEF, isForced, REFUSED } from "../state-copy/keep-state";
import { StateNotes } from "../state-copy/notes";
import { NO_LINEAGE } from "../state-copy/rules";
import { runKeepState, isGuarded, stateRefusal } from "./run-keep-state";
import { machinesOf } from "./machines";

/** How long to wait for a command like status, which is uploading the last state. */
const BRIEF_MS = 60_000;

/** An apply with a local state that has not marked these masters yet. */
interface Apply {
  readonly settings: StateCopySettings;
  readonly access: DeclaredAccess;
  readonly notes: StateNotes;
  /** Name of the copy on the masters. */
  readonly key: string;
  /** The id of Terraform's lock. */
  readonly token: string;
  /** Its line among the notes, once it has marked them. */
  readonly line: string;
}

/** @throws Error if this apply must not change the cluster */
export async function requireCurrentState(access: DeclaredAccess): Promise<void> {
  if (unmarkedApply(access) === undefined) return;
  // It must outlast Ctrl-C, because a mark whose token is not noted here would stop this folder too.
  const env = { ...process.env, ...provisionerEnvironment({ name: "mark-copy", input: { access } }) };
  const child = spawn(process.execPath, [process.argv[1] as string, "mark-copy"], {
    env,
    detached: true,
    stdio: ["ignore", 2, 2],
  });
  // It has printed the reason.
  if ((await once(child, "exit"))[0] !== 0) throw new Error();
}

/** Notes that this apply has changed only the state, which must not count as newer for that. */
export function noteRefusal(access: DeclaredAccess): void {
  const notes = unmarkedApply(access)?.notes;
  notes?.noteRefusal(...startOf(notes));
}

export async function markCopy(input: ProvisionerInputs["mark-copy"]): Promise<void> {
  const apply = unmarkedApply(input.access);
  if (apply === undefined) return;
  const { settings, notes, key, token } = apply;
  // After Ctrl-C, the shared connections may be gone.
  const { machines, scratch, loadKeys } = machinesOf(apply.access, { shares: false });
  await loadKeys();
  const [cluster, until] = [settings.clusters.join(), Date.now() + BRIEF_MS];
  const who = `${personIn()} (cdktf or Terraform)`;
  let isMarked = false;
  for (const master of machines) {
    for (;;) {
      // An upload changes the notes too.
      const [lineage, serial] = startOf(notes);
      const { synced, tokens } = notes.notes(lineage);
      const args = ["begin_plain", key, lineage, serial, synced?.revision ?? 0, token, who, isForced()];
      const request = { cluster, args: args.map(String), data: tokens.join(" "), isQuiet: true };
      const { status, response } = await runKeepState(master, scratch, request);
      isMarked ||= response?.kind === "marked";
      if (status !== REFUSED) break;
      if (response?.kind !== "locked" || !response.token.endsWith(BRIEF) || Date.now() >= until) {
        notes.noteRefusal(lineage, serial);
        throw response === undefined
          ? new Error(
              `a master of ${cluster} has refused, and its reason did not arrive; the cluster was not changed. Run: npx cdktf-mesos deploy`,
            )
          : stateRefusal(response, cluster, { stack: settings.stack, file: notes.file });
      }
      await sleep(1_000);
    }
  }
  if (isMarked) notes.noteToken(apply.line);
}

function unmarkedApply(given: DeclaredAccess): Apply | undefined {
  if (isGuarded() || !exists(STATE_COPY_FILE)) return undefined;
  const settings = JSON.parse(fs.readFileSync(STATE_COPY_FILE, "utf8")) as StateCopySettings;
  const selected = () => textOf(path.join(process.env.TF_DATA_DIR || ".terraform", "environment")).trim();
  const workspace = process.env.TF_WORKSPACE || selected() || "default";
  const notes = new StateNotes(
    workspace === "default"
      ? path.resolve(settings.stateFile)
      : path.resolve(settings.workspaces, workspace, "terraform.tfstate"),
  );
  // Without Terraform's lock, the state is elsewhere.
  if (!exists(notes.lockFile)) return undefined;
  if (settings.isOnAws && notes.textOf(".synced") === "") return undefined;
  const { ID: token } = JSON.parse(fs.readFileSync(notes.lockFile, "utf8")) as { ID: string };
  const access = { ...given, machines: settings.masters ?? given.machines };
  const line = [token, ...access.machines.map(({ host, record }) => `${host}/${record}`)].join(" ");
  return notes.hasMark(line)
    ? undefined
    : { settings, access, notes, token, line, key: `${workspace}@${settings.stack}` };
}

/** The version of the state at the start of this apply. Terraform saves that as the backup before its first write. */
function startOf(notes: StateNotes): [lineage: string, serial: number] {
  const writtenAt = (file: string) => fs.statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const hasWritten = writtenAt(`${notes.file}.backup`) > writtenAt(notes.lockFile);
  // Terraform may be writing the rest.
  const head = notes.textOf(hasWritten ? ".backup" : "").slice(0, 1000);
  const field = (name: string) => new RegExp(`"${name}": *"?([0-9A-Za-z-]+)`).exec(head)?.[1];
  const lineage = field("lineage");
  // A refused apply raises the serial too.
  return [lineage ?? NO_LINEAGE, notes.notes(lineage).refusedAt ?? Number(field("serial") ?? 0)];
}
