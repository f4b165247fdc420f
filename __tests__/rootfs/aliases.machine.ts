import { type ChildProcess, spawn } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { existsSync, readdirSync } from "node:fs";
import { within } from "../../tools/simulation/lab/within";
import { freePort } from "../support/free-port";
import { NodeSandbox } from "./node-sandbox";
import { eventually } from "./sandbox";
import { testWith } from "./test-with";

const ALIASES = "run/cdktf-mesos-aliases";
const OWN = `${ALIASES}/containers/c1`;

const LINES = [
  ...["blog", "blog app", "blog db", "blog my_db.example", "blog my_db.example 10.32.0.3"],
  ...["blog web", "blog web 10.32.0.9", "blog web 10.32.0.4", "wiki", "wiki db", "wiki db 10.32.0.5"],
  ...["* db 10.32.0.6", "* other 10.32.0.7"],
];

const table = (time: number, lines = LINES) => [time, ...lines, ".\n"].join("\n");

describe("the network of tasks in an application", () => {
  let sandbox: NodeSandbox;
  const servers: ChildProcess[] = [];

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings();
    sandbox.write("etc/cdktf-mesos/cni/weave.conf", "{}");
    sandbox.command("nsenter", "");
    sandbox.command(
      "curl",
      `output=\${*: -2:1}; cp ${sandbox.path("served")}/*.table "\${output%/*}" 2>/dev/null`,
    );
    sandbox.program(
      "opt/cni/bin/weave-net",
      `echo "$CNI_COMMAND" >>${sandbox.path("weave")}; echo '{"ip4":{"ip":"10.32.0.9/12"},"dns":{"search":["x"]}}'`,
    );
    serve("10.0.0.4", table(100));
  });
  afterEach(() => {
    for (const server of servers.splice(0)) server.kill();
    sandbox.remove();
  });

  const serve = (master: string, text: string) => sandbox.write(`served/${master}.table`, text);
  const hosts = () => sandbox.read(`${OWN}/application/hosts`);
  const signals = () => sandbox.calls("systemctl").filter(([verb]) => verb === "kill").length;

  function plugin(command: string, value = "blog web", container = "c1") {
    const labels = { labels: [{ key: "cdktf-mesos:names", value }] };
    const input = sandbox.write(
      "input",
      JSON.stringify({ args: { "org.apache.mesos": { network_info: { labels } } } }),
    );
    const variables = `CNI_COMMAND=${command} CNI_CONTAINERID=${container} CNI_NETNS=/namespace`;
    return sandbox.shell([], `${variables} bash "$ROOT/bin/weave-aliases" <${input}`);
  }

  const follow = () =>
    sandbox.shell(
      ["node", "services", "aliases"],
      'node_settings; aliases_fetch "$ALIASES"; aliases_locked aliases_apply "$ALIASES"',
    );

  /** Starts dnsmasq, and returns a function that asks it for addresses. */
  async function dnsmasq(options: (port: number) => string[]) {
    const port = await freePort();
    servers.push(spawn("dnsmasq", ["--no-daemon", ...options(port)], { stdio: "ignore" }));
    const resolver = new Resolver();
    const server = options(port).join(" ").includes("127.0.0.11") ? "127.0.0.11" : "127.0.0.1";
    resolver.setServers([`${server}:${port}`]);
    await within(20, "the start of dnsmasq", () => resolver.resolve4("ready.test"));
    const ask = (name: string, type: "A" | "AAAA" = "A") =>
      (resolver.resolve(name, type) as Promise<string[]>).then(
        (addresses) => addresses.sort().join(),
        ({ code }: { code: string }) => code,
      );
    return { port, ask };
  }

  it("has a name server and no search domain before the task starts", async () => {
    const { code, stdout } = await plugin("ADD");

    expect([code, JSON.parse(stdout)]).toEqual([
      0,
      {
        ip4: { ip: "10.32.0.9/12" },
        dns: { nameservers: ["127.0.0.11"], search: ["."], options: ["ndots:0"] },
      },
    ]);
    expect(sandbox.calls("systemctl").at(-1)).toEqual(["start", "mesos-aliases@c1.service"]);
  });

  testWith("dnsmasq", "answers aliases and names of tasks, and passes on all others", async () => {
    await plugin("ADD", "blog web early");
    const outside = await dnsmasq((port) => [
      ...["--conf-file=/dev/null", "--no-resolv", "--bind-interfaces", "--listen-address=127.0.0.1"],
      ...[`--port=${port}`, "--address=/#/192.0.2.1", "--address=/#/2001:db8::1"],
    ]);
    const unit = sandbox.read("etc/systemd/system/mesos-aliases@.service").replaceAll("\\\n", "");
    const { ask } = await dnsmasq((port) =>
      (/^ExecStart=\S+ (.*)$/m.exec(unit)?.[1] ?? "")
        .replaceAll(`/${ALIASES}/containers/%i`, sandbox.path(OWN))
        .replace("${NODE_ADDRESS}", `127.0.0.1#${outside.port}`)
        .replace("61053", `${port}`)
        .split(/\s+/),
    );

    const expected = {
      ...{ web: "10.32.0.4,10.32.0.9", "My_DB.example": "10.32.0.3", early: "10.32.0.9", other: "10.32.0.7" },
      ...{ db: "ENOTFOUND", app: "ENOTFOUND", "example.app": "192.0.2.1", example: "192.0.2.1" },
    };
    for (const [name, answer] of Object.entries(expected))
      expect([name, await ask(name)]).toEqual([name, answer]);
    expect([await ask("web", "AAAA"), await ask("other", "AAAA")]).toEqual(["ENODATA", "ENODATA"]);
  });

  it("follows the newest whole table, and signals the servers only of changes", async () => {
    await plugin("ADD");
    const before = signals();
    serve("10.0.0.20", table(102));
    await follow();
    expect(signals()).toBe(before);

    serve("10.0.0.20", table(104, ["blog", "blog db 10.32.0.8"]));
    serve("10.0.0.36", "105\nblog\nblog db 10.3");
    await follow();
    expect([hosts(), signals()]).toEqual(["10.32.0.8 db\n", before + 1]);

    serve("10.0.0.20", "");
    await follow();
    expect(hosts()).toBe("10.32.0.8 db\n");
  });

  it("gives up a table from a clock that was ahead", async () => {
    serve("10.0.0.4", table(9_999_999_999));
    await plugin("ADD");
    serve("10.0.0.4", table(100, ["blog"]));
    await follow();

    expect(hosts()).toBe("");
  });

  it("starts no task whose application the masters do not know", async () => {
    const { code, stderr } = await plugin("ADD", "shop");

    expect([code, existsSync(sandbox.path("weave"))]).toEqual([1, false]);
    expect(stderr).toContain("no master serves the aliases of 'shop'");
    expect((await plugin("ADD", "../x")).stderr).toContain("is for tasks with an application, got '../x'");
  });

  it("removes an application's files with its last container, and gives each address back later", async () => {
    sandbox.command("sleep", `until [[ -e ${sandbox.path("later")} ]]; do /bin/sleep 0.05; done`);
    const applications = () => readdirSync(sandbox.path(ALIASES, "applications"));
    await plugin("ADD");
    await plugin("ADD", "blog", "c2");

    await plugin("DEL", "", "c2");
    expect(applications()).toEqual(["blog"]);
    await plugin("DEL");
    expect(applications()).toEqual([]);
    expect(sandbox.calls("systemctl").at(-1)).toEqual(["stop", "mesos-aliases@c1.service"]);
    expect((await plugin("DEL")).code).toBe(0);
    expect(sandbox.read("weave")).toBe("ADD\nADD\n");
    sandbox.write("later", "");
    await eventually(() => sandbox.read("weave") === "ADD\nADD\nDEL\nDEL\nDEL\n");
  });
});
