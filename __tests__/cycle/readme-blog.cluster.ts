import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { writeProject } from "../compose/projects";
import { describeTerraform } from "../support/terraform";
import { writeReadmeBlog } from "../cli/new-project/support";
import { KeptProject } from "../simulation/kept-project";

describeTerraform("the README's blog", () => {
  it.each(["Start on one server", "Or on AWS"])("answers at its URL without an edit: %s", async (heading) => {
    const project = writeProject({});
    await writeReadmeBlog(heading, project);
    const kept = await KeptProject.start("rehearse", project);
    try {
      expect(await (await fetch(kept.url)).text()).toContain("This is the task blog-web");
      if (heading === "Start on one server") {
        await checkFromOutside(kept);
        await checkLostVolume(kept);
        await checkRequests(kept);
      }
    } finally {
      await kept.end();
    }

    expect(await kept.end()).toMatchObject({ code: 0, output: expect.stringContaining("nothing is left") });
  });
});

/** In this shell, the check sends its requests only to the rehearsal's port. */
async function checkFromOutside(kept: KeptProject): Promise<void> {
  const run = (line: string) => kept.shell(`CDKTF_MESOS_URL_CHECK=on node_modules/.bin/cdktf-mesos ${line}`);
  const quiet = { code: 0, output: expect.not.stringMatching(/cannot open|not be checked/) };
  const warning = expect.stringContaining("warning: this computer cannot open http://blog.example.com\n");
  const again = "deploy --auto-approve --skip-synth";
  await kept.shell(
    `sed -i 's|router: .*|router: { cidrs: ["0.0.0.0/0"] },|; s|{ port: 80|{ host: "blog.example.com", port: 80|' main.ts`,
  );

  expect(await run("deploy --auto-approve")).toMatchObject(quiet);
  expect(await run("open --check")).toMatchObject({ code: 0, output: expect.stringContaining("no problem") });
  expect(await (await fetch(kept.url)).text()).toContain("This is the task blog-web");

  expect(await run("stop web")).toMatchObject({ code: 0 });
  const stopped = await run(again);
  expect(stopped).toMatchObject({ code: 0, output: warning });
  expect(stopped.output).toContain("blog-web is stopped; to start it");
  expect(await run(`${again} --skip-url-check`)).toMatchObject(quiet);
  expect(await run("open --check")).toMatchObject({ code: 1, output: warning });
}

async function checkLostVolume(kept: KeptProject): Promise<void> {
  const run = (line: string) => kept.shell(`node_modules/.bin/cdktf-mesos ${line}`);
  const deploy = "deploy --auto-approve --skip-synth";
  const lost = {
    code: 1,
    output: expect.stringMatching(/cannot work, because the volume \S+ has lost its data/),
  };
  const inVolume = (command: string) =>
    run(`ssh master-1 -- "sudo sh -c 'cd /var/lib/cdktf-mesos-volumes/*/*-data && ${command}'"`);
  expect(await run("start web")).toMatchObject({ code: 0 });
  expect(await run("status")).toMatchObject({ code: 0 });

  expect(await inVolume("mv data away")).toMatchObject({ code: 0 });

  expect([await run("status"), await run(deploy)]).toMatchObject([lost, lost]);
  expect(await run("stop web db")).toMatchObject({ code: 0 });
  expect(await run(deploy)).toMatchObject({ code: 0 });
  await inVolume("mv away data");
}

async function checkRequests(kept: KeptProject): Promise<void> {
  const run = (line: string) => kept.shell(`CDKTF_MESOS_URL_CHECK=on node_modules/.bin/cdktf-mesos ${line}`);
  const statusOf = async (path = "") => (await fetch(kept.url + path)).status;
  await kept.shell(`sed -i 's|port: 80|&, rateLimits: [{ path: "/login", requests: 2 }]|' main.ts`);
  expect(await run("start web db")).toMatchObject({ code: 0 });
  expect(await run("traffic maintenance web")).toMatchObject({ code: 0 });

  expect(await run("deploy --auto-approve")).toMatchObject({
    code: 0,
    output: expect.not.stringContaining("cannot open"),
  });
  expect(await statusOf()).toBe(503);
  expect((await run("status")).output).toContain("blog-web is in maintenance");
  expect(await run("traffic maintenance web --end")).toMatchObject({ code: 0 });
  expect([await statusOf("/login"), await statusOf("/login"), await statusOf("/login")]).toEqual([
    200, 200, 429,
  ]);

  const follower = kept.startShell(
    "exec node_modules/.bin/cdktf-mesos requests web --follow --json --tail 1",
  );
  const lines = createInterface({ input: follower.stdout as Readable })[Symbol.asyncIterator]();
  const next = async (): Promise<unknown> => JSON.parse((await lines.next()).value as string);
  expect(await next()).toMatchObject({ path: "/login", status: 429 });
  const { headers } = await fetch(`${kept.url}/reset/9f86d081884c7d659a2f?key=1`);
  expect(await next()).toMatchObject({
    id: headers.get("x-request-id"),
    path: "/reset/*",
    replica: "blog-web-1",
    release: expect.stringMatching(/^\w{12}$/),
  });
  follower.kill("SIGINT");
  expect(await once(follower, "exit")).toEqual([0, null]);
}
