import { pages } from "../../docs/pages";
import type { Drill } from "../harness/drill";
import { runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { type } from "./laptop";
import { requireNotes, type Site, VOLUME } from "./site";

const OLD = "/var/tmp/docker";
const DATA = `/var/lib/cdktf-mesos-volumes/*/${VOLUME}/data/volumes/db-data`;

/** The lab has no Docker. This prints the same archive as its `cp`, and ignores the other commands. */
const DOCKER = `#!/bin/sh
[ "$*" != 'cp notes-db-1:/var/lib/postgresql/data/. -' ] || exec sudo tar -cC ${OLD}/volume .`;

/** Sends the page's commands to the lab's server instead of the example address. */
const SSH = `ssh() { shift; cdktf-mesos ssh master-1 "cd ${OLD}; PATH=${OLD}:\\$PATH; $*"; }`;

const HAND_TO_DOCKER = `set -e; mkdir -p ${OLD}/notes; echo "$1" >${OLD}/docker; chmod -R 755 ${OLD}
cp -a ${DATA} ${OLD}/volume; find ${DATA} -mindepth 1 -delete`;

export const FROM_DOCKER: Drill<Site> = {
  name: "disaster-from-docker",
  title: "the commands of docs/from-docker.md replace a new database with Docker's",
  play: async (site) => {
    const { laptop, server } = site;
    const blocks = pages().find(({ path }) => path === "docs/from-docker.md")?.blocks ?? [];
    // Nobody is there to confirm the plan.
    const codes = blocks.map(({ code }) => code.replace(/cdktf-mesos deploy/, "$& --auto-approve"));
    const step = (number: number) => type(laptop, `set -eo pipefail; ${SSH}\n${codes[number - 1]}`);
    const filesIn = (folder: string) =>
      runScript(
        server,
        `cd ${folder} && { find . -printf '%p %U:%G %m\\n'; find . -type f -exec cksum {} +; } | sort | cksum`,
      );
    await type(laptop, "cdktf-mesos stop web db");
    await runScript(server, HAND_TO_DOCKER, DOCKER);
    const original = await filesIn(`${OLD}/volume`);
    // PostgreSQL sets up an empty database, as in a first deploy.
    await type(laptop, "cdktf-mesos start web db");

    await step(1);
    await step(2);
    const [advice = "false"] = /npx .* rm -r \S+/.exec(await step(3)) ?? [];
    requireText("the files, with their owners and modes", await filesIn(DATA), original);
    await step(4);

    await requireNotes(site);
    await type(laptop, advice);
    await runScript(server, `rm -r ${OLD}`);
  },
};
