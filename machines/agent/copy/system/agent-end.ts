/** The end of a copy that runs on the agent, as root. It runs nothing of the image, and does not count towards the task's memory. */
import { execFileSync } from "node:child_process";
import { liesIn, sizeText } from "../../../../lib/contracts/upload-format";
import { IDLE_MS, Input } from "../../uploads/system/input";
import type { Done, Ready, Request, Source, Warn } from "../messages";
import { originOf } from "../mounts";
import { bytesOf, joined } from "../paths";
import { type AgentSite, containerSite, type VolumeSite, volumeSite } from "./agent-sites";
import { DatabaseGuard } from "./database-guard";
import { readSource } from "./read-source";
import { Replacement } from "./replacement";
import { type Guard, Staging } from "./staging";
import type { Site } from "./tree";
import { paced, Wire } from "./wire";

/** Bytes that a copy leaves free for the tasks, and bytes after which it looks again. */
const [SPARE, UNCHECKED] = [64e6, 16e6];

/** Answers the request in this process's input, and exits. */
export async function serve(): Promise<never> {
  process.umask(0o022);
  // An exit removes the stages.
  for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
  process.stdout.on("error", () => process.exit(1));
  const wire = new Wire(new Input(process.stdin, "the copy broke off", IDLE_MS), process.stdout);
  const warn = (warning: string) => void wire.send({ warning });
  try {
    const request = await wire.receive<Request>();
    const { place, source } = request;
    const site = "finder" in place ? containerSite(place) : volumeSite(place);
    const session = { wire, warn, site, request };
    const write = request.replace ? replace : receive;
    // The end of a task explains any error that it causes.
    await (source ? write(session, source) : send(session)).catch((error: unknown) => {
      site.confirm();
      throw error;
    });
    return process.exit(0);
  } catch (error) {
    console.error((error as Error).message);
    return process.exit(1);
  }
}

interface Session {
  readonly wire: Wire;
  readonly warn: Warn;
  readonly site: AgentSite | VolumeSite;
  readonly request: Request;
}

async function send({ wire, warn, site, request }: Session): Promise<void> {
  const { source, root, pieces } = readSource(site, bytesOf(request.path), request, warn);
  const databases = new DatabaseGuard(site);
  let running: string | undefined;
  await wire.send(source);
  for await (const piece of paced(pieces)) {
    if (!Buffer.isBuffer(piece)) running ??= databases.runningAt(joined(root, piece.path));
    await wire.queue(piece);
  }
  site.confirm();
  if (running !== undefined)
    warn(
      `${site.shown(running)} is a database of a running task, so a copy of its data may be inconsistent; stop its service first, or use the command backup`,
    );
  await wire.send("end");
}

async function receive({ wire, warn, site, request }: Session, source: Source): Promise<void> {
  const staging = new Staging(site, bytesOf(request.path), source, request);
  const [{ root }, { mounts }] = [staging, site];
  const databases = request.force ? undefined : new DatabaseGuard(site);
  const inner = mounts.filter(({ path }) => liesIn(path, root)).map(({ origin }) => origin);
  const identity = site.isPersistent(root)
    ? [originOf(root, mounts), ...inner].join("\0")
    : String(process.pid);
  await wire.send({ identity } satisfies Ready);
  const requireFreeSpace = freeSpaceGuard(site);
  let outsideVolumes: string | undefined;
  await staging.write(paced(wire.pieces()), (entry, path, folder) => {
    const barred = site.barred?.(path);
    if (barred !== undefined) throw new Error(`it is ${barred}`);
    if (mounts.some((mount) => mount.path === path))
      throw new Error(
        "it is mounted as a single file; change its source and deploy, or stop the service first if it is in a volume",
      );
    databases?.allow(path);
    requireFreeSpace(entry, path, folder);
    if (!site.isPersistent(path)) outsideVolumes ??= site.isPersistent(root) ? path : root;
  });
  const confirm = () => {
    site.confirm();
    databases?.confirm();
  };
  confirm();
  await wire.send("staged");
  await wire.receive<"commit">();
  confirm();
  staging.commit();
  staging.discard();
  if (outsideVolumes !== undefined)
    warn(`${site.shown(outsideVolumes)} is not in a volume, so the copy is lost when the task restarts`);
  await wire.send({} satisfies Done);
}

async function replace({ wire, site, request }: Session, source: Source): Promise<void> {
  if (!("folder" in site))
    throw new Error("--replace needs a folder in a volume that no task uses; stop the service first");
  const replacement = new Replacement(site, bytesOf(request.path), source, request);
  await replacement.awaitUnused();
  await wire.send({ identity: originOf(replacement.root, site.mounts) } satisfies Ready);
  await replacement.write(paced(wire.pieces()), freeSpaceGuard(replacement.outer));
  await wire.send("staged");
  await wire.receive<"commit">();
  await wire.send({ kept: replacement.commit() } satisfies Done);
}

/** Refuses a file before it fills the disk, which would also fail the writes of tasks. */
function freeSpaceGuard({ tree }: Site): Guard {
  let unchecked = 0;
  return ({ size }, _, folder) => {
    unchecked += size + 4096;
    if (unchecked < UNCHECKED) return;
    unchecked = 0;
    const figures = tree.withFolder(folder, (descriptor) =>
      execFileSync("stat", ["--file-system", "--format=%S %a %b", "/proc/self/fd/3"], {
        encoding: "utf8",
        stdio: ["ignore", "pipe", "pipe", descriptor],
      }),
    );
    const [unit = 0, free = 0, total = 0] = figures.split(" ").map(Number);
    const available = Math.max(0, unit * free - Math.min(SPARE, Math.floor((unit * total) / 20)));
    if (total > 0 && size > available)
      throw new Error(
        `it has ${sizeText(size)}, but its disk has only ${sizeText(available)} to spare; delete files there, or grow the disk`,
      );
  };
}
