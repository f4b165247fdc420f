import { within } from "../../../simulation/lab/within";
import type { Drill } from "../harness/drill";
import { runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { type } from "./laptop";
import { requireNotes, type Site, VOLUME } from "./site";

const DISK = "/var/lib/cdktf-mesos-volumes";
const UNITS = "zookeeper mesos-master mesos-agent mesos-launcher";
const RESTIC = 'export RESTIC_PASSWORD=full-disk RESTIC_REPOSITORY="$HOME/rescued"';

/** The machine's own disk is that of the lab's host, so a copy of the volumes gets a small one. */
const SHRINK = `set -e; cd ${DISK}; mount -t tmpfs -o size=$(($(du -sm . | cut -f 1) + 40))m tmpfs ${DISK}; cp -a . ${DISK}`;

/** ZooKeeper leaves such a log if the disk is full when it begins one. */
const FILL = `systemctl stop ${UNITS}; cat /dev/zero >${DISK}/fill
install -o zookeeper -m 644 /dev/null /var/lib/zookeeper/version-2/log.ffffff`;

export const FULL_DISK: Drill<Site> = {
  name: "disaster-full-disk",
  title:
    "with a full disk and no Mesos, status names the disk, backup and cp work, and ZooKeeper starts again",
  play: async (site) => {
    const { laptop, server } = site;
    await whileStopped(site, SHRINK);
    await requireNotes(site);
    await runScript(server, FILL);
    try {
      await rescue(site);
    } finally {
      await runScript(server, `rm ${DISK}/fill; systemctl start --no-block ${UNITS}`);
      await within(180, "Mesos", () => runScript(server, "/opt/cdktf-mesos/bin/node-status"));
      await within(120, "the services", () => type(laptop, "cdktf-mesos status"));
      await whileStopped(site, `umount --lazy ${DISK}`);
    }
  },
};

async function rescue({ laptop, notes }: Site): Promise<void> {
  const status = await type(laptop, "cdktf-mesos status", 2);
  requireText(
    "the status",
    status,
    new RegExp(`the disk of master-1 is 100% full; delete files in ${DISK} `),
  );
  const [advice = "false"] = new RegExp(`npx .* du -xh ${DISK} .*`).exec(status) ?? [];
  requireText("the largest folders", await type(laptop, advice), /db-data/);
  requireText(
    "the backup",
    await type(laptop, `${RESTIC}; cdktf-mesos backup`),
    /pause for the whole transfer/,
  );
  const hasRow = `tar -xO --wildcards '*base/*' | grep -ac ${notes.at(-1) ?? "pg_class"}`;
  for (const archive of [`${RESTIC}; restic dump latest /${VOLUME}.tar`, "cdktf-mesos cp db-data:/ -"])
    await type(laptop, `set -o pipefail; ${archive} | ${hasRow}`);
}

async function whileStopped({ laptop, server }: Site, script: string): Promise<void> {
  await type(laptop, "cdktf-mesos stop web db");
  await runScript(server, script);
  await type(laptop, "cdktf-mesos start web db");
}
