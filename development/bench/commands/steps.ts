import { join } from "node:path";
import { freePort } from "../../../__tests__/support/free-port";
import { medianOf } from "../median";
import type { Cost, Site } from "./site";

/** A command that is timed with few and with many services. */
export interface Step {
  readonly name: string;
  /** Whether it has the goal not to slow down much with many services. */
  readonly hasGoal: boolean;
  play(site: Site, folder: string): Promise<Cost>;
}

const DEPLOY = "deploy --auto-approve";
const READS = 3;

/** A command that changes nothing, so it can be repeated. */
function read(args: string, expected = "", hasGoal = true): Step {
  const play = async (site: Site) => {
    const runs: Cost[] = [];
    while (runs.length < READS) runs.push(await site.run(args, expected));
    return medianOf(runs);
  };
  return { name: `\`${args}\``, hasGoal, play };
}

function change(args: string, hasGoal = true): Step {
  return { name: `\`${args}\``, hasGoal, play: (site) => site.run(args) };
}

function forward(args: string): Step {
  const play = async (site: Site) => site.runUntil(`${args} --port ${await freePort()}`, "Ctrl-C");
  return { name: `\`${args}\``, hasGoal: true, play };
}

function deploy(name: string, args: string, edit: (site: Site) => void, hasGoal = false): Step {
  return { name, hasGoal, play: (site) => (edit(site), site.run(args)) };
}

/**
 * The steps, in their order. A rehearsal keeps no logs for `logs --since`. Also left out are `alerts` and `silence`, which need the
 * monitoring, and the commands that change machines or move data, which deploy.
 */
export const STEPS: readonly Step[] = [
  read("ps", "store-1"),
  read("status", "store"),
  read("logs", "store-1"),
  read("logs web", "web-1"),
  read("exec web true"),
  read("ssh master-1 true"),
  read("open", "http"),
  read("events web", "started"),
  read("requests web"),
  read("releases web"),
  read("images web"),
  read("volumes", "data", false),
  read("traffic"),
  change("health", false),
  forward("connect web"),
  forward("console"),
  change("traffic maintenance web"),
  change("traffic maintenance web --end"),
  // The container starts, but a placeholder refuses the command.
  {
    name: "`run web true`",
    hasGoal: true,
    play: (site) => site.run("run web true", "this image is simulated", 2),
  },
  change("cp main.ts web:/tmp/"),
  change("kill -s CONT web"),
  change("restart web"),
  change("scale web=2"),
  change("scale web=1"),
  change("stop web"),
  change("start web"),
  {
    name: "`backup data`",
    hasGoal: true,
    play: (site, folder) => site.run(`backup data --to ${join(folder, "backups")}`, "data: backup"),
  },
  {
    name: "`restore data`",
    hasGoal: true,
    play: (site, folder) => site.run(`restore data --from ${join(folder, "backups")} --auto-approve`),
  },
  change("diff", false),
  deploy("`deploy`, unchanged", DEPLOY, () => undefined),
  deploy("`cdktf deploy`, unchanged", `cdktf ${DEPLOY}`, () => undefined),
  deploy("`deploy web`, a variable", `${DEPLOY} web`, (site) => site.changeVariable(), true),
  deploy("`deploy`, a source file", DEPLOY, (site) => site.changeSource()),
  change("rollback web"),
];
