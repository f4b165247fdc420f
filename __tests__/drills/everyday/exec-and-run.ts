import { randomUUID } from "node:crypto";
import { within } from "../../../simulation/lab/within";
import { shellWord } from "../../../lib/contracts/shell-word";
import { requireText } from "../require-text";
import type { EverydayDrill, EverydayProject } from "./everyday-project";

const [EXEC, RUN] = ["npx cdktf-mesos exec", "npx cdktf-mesos run"];

/** Commands in the containers of services. */
export const EXEC_AND_RUN: readonly EverydayDrill[] = [
  {
    name: "everyday-exec",
    title: "exec has the variables, user and folder with which a task has started",
    play: exec,
  },
  {
    name: "everyday-run",
    title: "run has a service's settings and links, and only reads its volumes",
    play: run,
  },
  {
    name: "everyday-streams",
    title: "exec and run pass binary data, a terminal and hidden variables",
    play: streams,
  },
  { name: "everyday-run-stopped", title: "run writes to the volumes of a stopped service", play: runStopped },
  {
    name: "everyday-run-ends",
    title: "the container of run ends at Ctrl-C, and with its client",
    play: runEnds,
  },
];

async function exec(project: EverydayProject): Promise<void> {
  // PostgreSQL has changed its user and its folder, and overwritten its variables.
  const facts = `sh -c 'echo $(id -un) $PWD $POSTGRES_DB \${POSTGRES_PASSWORD:+secret} $PGDATA; exit 7'`;
  requireText(
    "the facts",
    await project.type(`${EXEC} cms-db ${facts}`, 7),
    /^root \/ mysite secret \/var\S+$/,
  );
  requireText(
    "the facts",
    await project.type(`${EXEC} -u postgres -w /tmp --index 1 cms-db ${facts}`, 7),
    /^postgres \/tmp mysite secret /,
  );
  requireText("the facts", await project.type(`${EXEC} web ${facts}`, 7), /^app \/app\b/);
}

async function run(project: EverydayProject): Promise<void> {
  await project.cluster.whileTasksGoOn(async () => {
    requireText(
      "the migration",
      await project.type(`${RUN} --rm web python manage.py migrate`),
      /No migrations to apply/,
    );
    requireText("the version", await project.type(`${RUN} wordpress php -v`), /^PHP \d/m);
    const script = `PGPASSWORD=$POSTGRES_PASSWORD psql -h db -U mysite -At; touch "$PGDATA/second" 2>&1`;
    requireText(
      "the answers",
      await project.type(`echo 'select 6 * 7' | ${RUN} cms-db -- sh -c ${shellWord(script)}`, 1),
      /--write-volumes\n42\n.*Read-only file system$/,
    );
    await project.type(`${RUN} --entrypoint absent hello`, 127);
  });
}

async function streams(project: EverydayProject): Promise<void> {
  const value = randomUUID();
  for (const start of [EXEC, `${RUN} --entrypoint ''`]) {
    const data = `<${shellWord(process.execPath)} head -c 3000000`;
    requireText("the difference", await project.type(`${data} | ${start} hello cat | cmp - <(${data})`), "");
    const line = `${start} -e HIDDEN -u 7:8 -w /site hello sh -c 'test -t 0 && echo $(id -u):$(id -g) $PWD $HIDDEN >/dev/tty; exit 9'`;
    requireText(
      "the terminal's text",
      await project.type(`HIDDEN=${value} script --quiet --return --command ${shellWord(line)} /dev/null`, 9),
      new RegExp(`7:8 /site ${value}`),
    );
  }
  for (const machine of project.cluster.all) {
    const { stdout } = await machine.run(["journalctl", "--quiet", "--since=-1h", `--grep=${value}`]);
    requireText("the logged value", stdout, "");
  }
}

async function runStopped(project: EverydayProject): Promise<void> {
  await project.type("npx cdktf-mesos stop worker");
  try {
    requireText(
      "the output",
      await project.type(`${RUN} worker touch by-run && ${RUN} worker rm by-run`),
      /^(?!.*read-only)/is,
    );
  } finally {
    await project.type("npx cdktf-mesos start worker");
  }
}

async function runEnds(project: EverydayProject): Promise<void> {
  for (const name of ["SIGINT", "SIGKILL"] as const) {
    const line = `${RUN} --entrypoint sh hello -- -c 'trap "" HUP INT TERM; echo started; sleep 86399'`;
    const { ended, signal } = project.start(line, (printed) => printed === "started" && signal(name));
    requireText("the output", (await ended).output, /started/);
    await within(60, "the end of the container", async () => {
      for (const machine of project.cluster.all)
        requireText("the processes", (await machine.run(["pgrep", "-fx", "sleep 86399"])).stdout, "");
    });
  }
}
