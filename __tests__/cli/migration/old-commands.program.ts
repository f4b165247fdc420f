import { join } from "node:path";
import { FORMAT } from "../../../lib/contracts/format";
import { Sandbox } from "../../rootfs/sandbox";
import { BEGINS } from "../../support/login-shells";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos.js");
const ADVICE = "to migrate it, run: npx cdktf-mesos deploy";

const MACHINES = { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] };
const OWN = { ...MACHINES, name: "blog", ssh_port: 22, key_file: "key", agents: [], outdated: [], urls: [] };
const own = (format?: number) => ({ mesos_cluster_blog_0123abcd: { value: { ...OWN, format } } });
const declared = (more: object = {}) => ({
  cluster: { value: { ...MACHINES, ...more } },
  agent_addresses: { value: [] },
  exports: { value: "export KEY=key SSH_PORT=22" },
});

let sandbox: Sandbox;
beforeEach(() => (sandbox = new Sandbox()));
afterEach(() => sandbox.remove());

/** Runs a command on a cluster whose launcher does not report `well`. This ssh connects nowhere. */
function run(words: string, outputs: object, healthy: boolean | null = null, before = ":") {
  const mesos = [{ framework: "F-1", state: "TASK_RUNNING", agent: "10.0.1.5", healthy }];
  const replica = {
    task: "web-1-20260101000000",
    service: "web",
    image: "web:1",
    unit: "active",
    restarts: 0,
    mesos,
  };
  sandbox.command("terraform", `echo '${JSON.stringify(outputs)}'`);
  sandbox.command(
    "ssh",
    `${BEGINS}; [[ $* != */bin/api* ]] || exit 127; ${before}; if [[ $* == *'sudo '*'/bin/status'* && $* != *job-status* && $* != *damaged-files* ]]; then echo '${JSON.stringify([replica])}'; fi`,
  );
  return sandbox.run(
    sandbox.write("run", `cd "$HOME" && exec '${process.execPath}' '${COMMAND}' ${words}`),
    [],
  );
}

it.each([
  ["has no format", own()],
  ["is the first demo shop", declared({ master_url: "zk://" })],
  ["has outputs written by hand too", { ...declared({ masters: [{ host: "other" }] }), ...own() }],
])("restart refuses a cluster that %s, before it logs in", async (_, outputs) => {
  expect(await run("restart web", outputs)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(ADVICE),
  });
  expect(sandbox.calls("ssh")).toEqual([]);
});

it.each([
  ["is migrated", own(FORMAT)],
  ["is being migrated, where a service may fail to start", own(0)],
  ["has only outputs written by hand", declared()],
])("ps lists the replicas of a cluster that %s", async (_, outputs) => {
  expect(await run("ps", outputs)).toMatchObject({ stdout: expect.stringContaining("web-1"), stderr: "" });
});

it.each([
  [null, 0],
  [false, 1],
])("status names the migration, and for the health %s exits with %d", async (healthy, code) => {
  expect(await run("status", own(), healthy)).toMatchObject({
    code,
    stdout: expect.stringContaining("web-1"),
    stderr: expect.stringContaining(ADVICE),
  });
});

describe.each([
  ["still has its old outputs", own()],
  ["has the outputs of a migration", own(0)],
])("a cluster whose migration has removed the launcher, and that %s", (_, outputs) => {
  const UNFINISHED = "the migration has not finished; to continue it, run: npx cdktf-mesos deploy";
  const RETIRED = `case $* in
    */migration/journal*) printf '\\nhalted\\n'; exit ;;
    */bin/status*) echo 'sudo: status: command not found' >&2; exit 1 ;;
  esac`;

  it("gets only the command that continues it from status", async () => {
    const { code, stdout, stderr } = await run("status", outputs, null, RETIRED);

    expect([code, stdout, stderr]).toEqual([2, "", `cdktf-mesos: ${UNFINISHED}\n`]);
  });
});

it("other commands name the migration too, if the masters have no launcher", async () => {
  const { stderr } = await run("ps", own(0), null, "echo 'command not found' >&2; exit 1");

  expect(stderr).toContain("; to finish the migration, run: npx cdktf-mesos deploy");
});

it("status shows the replicas once the migration has set up the machines", async () => {
  const ready = `if [[ $* == */migration/journal* ]]; then printf 'halted\\nready\\n'; fi`;

  expect(await run("status", own(0), null, ready)).toMatchObject({
    stdout: expect.stringContaining("web-1"),
    stderr: expect.stringContaining("the migration has not finished"),
  });
});
