import { setTimeout as sleep } from "node:timers/promises";
import { takeAddresses } from "../hosts/footprint";
import { mustSucceed } from "../lab-cluster";
import { bootHost } from "../one-server/server-stack";
import { DEPLOY } from "../rented/shell";
import { requireText } from "../require-text";
import { backupIds } from "./bucket";
import { edit, type } from "./laptop";
import { addColleague, replaceLaptop } from "./lost-laptop";
import { admit, requireNotes, type Site, visit } from "./site";

const RECOVER = "cdktf-mesos recover --auto-approve";
const VISIT_MS = 500;

type Report = (figure: string) => void;

/** The server comes back blank at its address. `--auto-approve` alone must not accept its new host key. */
export async function reinstallServer(site: Site, report: Report): Promise<void> {
  await replaceServer(site, { isMoved: false });
  requireText("the refusal", await type(site.laptop, RECOVER, 2), /--fingerprint/);
  const key = await mustSucceed(site.server, "ssh-keygen", "-l", "-f", "/etc/ssh/ssh_host_ed25519_key.pub");
  await recover(site, `${RECOVER} --fingerprint ${key.split(" ")[1]}`, report);
}

/** After the recovery, a colleague whose state still has the old server must find nothing to change. */
export async function moveServer(site: Site, report: Report): Promise<void> {
  const colleague = await addColleague(site);
  requireText("the output", await type(colleague, "cdktf-mesos status"), /fetched the state/);
  await recoverElsewhere(site, report);
  await admit(site.server, site.laptop, colleague);
  await site.cluster.whileTasksGoOn(async () =>
    requireText("the output", await type(colleague, `git pull && ${DEPLOY}`), /home: no changes/),
  );
}

/** Only git, the user's secrets and the bucket are left. */
export function loseBoth(site: Site, report: Report): Promise<void> {
  replaceLaptop(site);
  return recoverElsewhere(site, report);
}

/** The old server never answers again, and the program gets the address of a new one. */
async function recoverElsewhere(site: Site, report: Report): Promise<void> {
  await replaceServer(site, { isMoved: true });
  edit(site.laptop, "main.ts", /host: "[\d.]+"/, `host: "${site.server.address}"`);
  await recover(site, RECOVER, report);
}

async function replaceServer(site: Site, { isMoved }: { isMoved: boolean }): Promise<void> {
  const { id } = site.server;
  await site.lab.hooks.deleted?.("aws_instance", { id });
  site.notes = site.backedUp;
  const number = Number(id.replace("i-", "")) + (isMoved ? 1 : 0);
  site.server = (await bootHost(site.lab, number, "master-agent")).machine;
  await admit(site.server, site.laptop);
}

async function recover(site: Site, line: string, report: Report): Promise<void> {
  const { laptop } = site;
  const backups = await backupIds(laptop.office.restic);
  const pages = await pagesDuring(site, async () => {
    requireText("the output", await type(laptop, line), /Services +start .*the cluster home is recovered/s);
    await takeAddresses([{ machine: site.server }]);
    await requireNotes(site);
    await type(laptop, "cdktf-mesos status");
  });
  expect([...new Set(pages)]).toEqual([site.backedUp.join("\n")]);
  expect(await backupIds(laptop.office.restic)).toEqual(backups);
  report(`all ${pages.length} pages that a visitor got had every row`);
}

/** The pages that a visitor gets who keeps reloading. Errors are left out, because the site is down at first. */
async function pagesDuring(site: Site, act: () => Promise<void>): Promise<string[]> {
  const pages: string[] = [];
  let isOver = false;
  const reload = async (): Promise<void> => {
    while (!isOver) {
      const reply = await visit(site).catch(() => undefined);
      if (reply?.status === 200) pages.push(reply.body);
      await sleep(VISIT_MS);
    }
  };
  await Promise.all([reload(), act().finally(() => (isOver = true))]);
  return pages;
}
