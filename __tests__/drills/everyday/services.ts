import { randomUUID } from "node:crypto";
import { within } from "../../../simulation/lab/within";
import { requireText } from "../require-text";
import type { EverydayDrill, EverydayProject } from "./everyday-project";

const ALL = ["blog-db", "blog-wordpress", "cms-db", "cms-web", "cms-worker", "hello"];

/** Finding, reading and restarting services. */
export const SERVICES: readonly EverydayDrill[] = [
  { name: "everyday-ps", title: "ps lists all services, or those with these short names", play: list },
  {
    name: "everyday-ambiguous",
    title: "a short name that two applications have is refused, and nothing restarts",
    play: refuseAmbiguous,
  },
  { name: "everyday-logs", title: "logs prints the last lines of several or all services", play: readLogs },
  { name: "everyday-follow", title: "logs follows several services until Ctrl-C", play: followLogs },
  { name: "everyday-restart", title: "restart takes several or all services", play: restart },
  { name: "everyday-no-synth", title: "commands work after cdktf.out was deleted", play: withoutSynth },
];

async function list(project: EverydayProject): Promise<void> {
  const running = (table: string) =>
    [...table.matchAll(/^(\S+)-\d+ +running /gim)]
      .map(([, name]) => name)
      .sort()
      .join();
  requireText("the running services", running(await project.type("npx cdktf-mesos ps")), ALL.join());
  requireText(
    "the chosen services",
    running(await project.type("npx cdktf-mesos ps web wordpress")),
    "blog-wordpress,cms-web",
  );
  requireText(
    "the name for a script",
    await project.type("npx cdktf-mesos ps --services worker 2>/dev/null"),
    "cms-worker",
  );
}

async function refuseAmbiguous(project: EverydayProject): Promise<void> {
  const ended = await project.cluster.endedBy(async () => {
    for (const command of ["logs db", "restart web db", "stop db"])
      requireText("the refusal", await project.type(`npx cdktf-mesos ${command}`, 2), /blog-db or cms-db/);
  });
  requireText("the ended tasks", ended.map(({ name }) => name).join(), "");
}

async function readLogs(project: EverydayProject): Promise<void> {
  const [earlier, last] = [await visit(project), await visit(project)];
  const shown = async (args: string) => {
    const output = await project.type(`npx cdktf-mesos logs ${args}`);
    return { output, visits: `${earlier(output)}; ${last(output)}` };
  };
  const several = await shown("wordpress hello --tail 50");
  requireText("the visits", several.visits, "hello,wordpress; hello,wordpress");
  requireText("the lines of other services", several.output.match(/^.*cms-.*$/m)?.[0] ?? "", "");
  // hello writes two lines for a request.
  requireText("the visits in two lines", (await shown("hello --tail 2")).visits, "; hello");
  requireText(
    "the kept visits",
    (await shown("wordpress hello --since 5m")).visits,
    "hello,wordpress; hello,wordpress",
  );
  const { output } = await shown("--tail 1");
  requireText("the services without lines", ALL.filter((name) => !output.includes(name)).join(), "");
}

async function followLogs(project: EverydayProject): Promise<void> {
  let output = "";
  const { ended, signal } = project.start(
    "npx cdktf-mesos logs --follow --tail 1 wordpress hello",
    (line) => (output += `${line}\n`),
  );
  try {
    await within(120, "the earlier lines", async () => requireText("the output", output, /response:/));
    const visited = await visit(project);
    await within(60, "the new lines", async () =>
      requireText("the visits", visited(output), "hello,wordpress"),
    );
  } finally {
    signal("SIGINT");
    await ended;
  }
}

/** Requests a new path of `hello` and of WordPress. Returns a function that lists which of the two requests a log shows. */
async function visit(project: EverydayProject): Promise<(log: string) => string> {
  const id = randomUUID();
  const browsers = Object.entries({ hello: project.hello, wordpress: project.setting.blog.browser });
  for (const [name, browser] of browsers)
    await browser
      .get(`/${name}-${id}`)
      .catch(({ message }: Error) => requireText("the error", message, /got 404/));
  return (log) => browsers.flatMap(([name]) => (log.includes(`/${name}-${id}`) ? [name] : [])).join();
}

async function restart(project: EverydayProject): Promise<void> {
  requireText(
    "the restarted tasks",
    await project.restartedBy("npx cdktf-mesos restart worker hello"),
    "cms-worker,hello",
  );
  requireText("the restarted tasks", await project.restartedBy("npx cdktf-mesos restart"), ALL.join());
  await project.cluster.untilServing();
}

async function withoutSynth(project: EverydayProject): Promise<void> {
  const afresh = (command: string) => project.type(`rm -rf cdktf.out && npx cdktf-mesos ${command}`);
  requireText("the list", await afresh("ps web"), /^cms-web-\d+ +running /im);
  requireText("the connections", await afresh("reach"), /blog-db/);
  requireText("the plan", await afresh("diff"), /no changes/i);
}
