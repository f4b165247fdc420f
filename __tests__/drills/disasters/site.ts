import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import type { RunOptions } from "../harness";
import { inContainer, LabCluster, runScript } from "../lab-cluster";
import { bootHost } from "../one-server/server-stack";
import { requireText } from "../require-text";
import { type Reply, request } from "../routes/request";
import { startBucket } from "./bucket";
import { countHeartbeats, type Heartbeats } from "./heartbeat";
import { createOrigin, type Laptop, newLaptop, type } from "./laptop";

/** The last release that keeps no state on masters, and whose backups do not name their volume's identity. */
export const RELEASE = "ba7bb509";

export const VOLUME = "notes-data";
export const BACK_UP = `cdktf-mesos run backup-${VOLUME}`;

/** A file that comes from git, and that the application changes in its volume. */
const PAGE = "/pages/about.txt";

/** The application in `project`, with its present server and laptop. It has no methods, so a kept cluster follows edits of the drills. */
export interface Site {
  readonly lab: Lab;
  readonly cluster: LabCluster;
  readonly heartbeats: Heartbeats;
  server: LabMachine;
  laptop: Laptop;
  /** The rows that it must serve. */
  notes: readonly string[];
  /** The rows in the newest backup. */
  backedUp: readonly string[];
}

/** Boots a plain server, and gives a laptop the earlier release. Nothing is deployed yet. */
export async function startSite(place: LabPlace, { print }: RunOptions): Promise<Site> {
  const { lab } = place;
  const [{ machine: server }, restic] = await Promise.all([
    bootHost(lab, 1, "master-agent"),
    startBucket(place),
  ]);
  const laptop = newLaptop({ ...(await createOrigin(place)), restic, print }, RELEASE);
  await admit(server, laptop);
  const heartbeats = await countHeartbeats(lab);
  return { lab, cluster: new LabCluster(lab), heartbeats, server, laptop, notes: [], backedUp: [] };
}

/** Lets only these laptops log in, as one does in the hoster's console. */
export async function admit(server: LabMachine, ...laptops: Laptop[]): Promise<void> {
  const keys = laptops.map(({ publicKey }) => publicKey);
  await runScript(server, 'printf "%s\\n" "$@" >~admin/.ssh/authorized_keys', ...keys);
}

/** Requests all rows through the router. With a note, the application first stores that. */
export function visit({ server }: Site, note?: string): Promise<Reply> {
  const method = note === undefined ? "GET" : "POST";
  return request(`http://${server.address}/${note ?? ""}`, { method, connect: () => server.connect(80) });
}

/** Stores another row, and writes it into the page too. */
export async function addNote(site: Site): Promise<void> {
  const note = `note-${Date.now()}`;
  const notes = [...site.notes, note];
  requireText("the rows", (await visit(site, note)).body, notes.join("\n"));
  site.notes = notes;
  await inWeb(site, `echo ${note} >${PAGE}`);
}

/** Waits until the site serves exactly its rows, and checks the page. */
export async function requireNotes(site: Site): Promise<void> {
  await within(150, "the site", async () =>
    requireText("the rows", (await visit(site)).body, site.notes.join("\n")),
  );
  requireText(PAGE, await inWeb(site, `cat ${PAGE}`), `${site.notes.at(-1) ?? "as in git"}\n`);
}

/** Stores another row, and runs the job that backs the volume up. */
export async function backUpNewNote(site: Site): Promise<void> {
  await addNote(site);
  await type(site.laptop, BACK_UP);
  site.backedUp = site.notes;
}

/** Runs a script in the container of the web service, and returns its output. */
export async function inWeb({ cluster }: Site, script: string): Promise<string> {
  const { machine, id } = await cluster.taskOf("notes-web");
  const { code, stdout, stderr } = await inContainer(machine, id, "/bin/bash", "-c", script);
  if (code !== 0) throw new Error(`${script} must succeed in notes-web, got ${stderr}`);
  return stdout;
}
