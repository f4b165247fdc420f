import { readdirSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";
import { eventually } from "./sandbox";

const ALIASES = "run/cdktf-mesos-aliases";

let sandbox: NodeSandbox;

beforeEach(() => {
  sandbox = new NodeSandbox("agent");
  sandbox.settings();
});
afterEach(() => sandbox.remove());

describe("the network of tasks in an application", () => {
  beforeEach(() => {
    sandbox.write("etc/cdktf-mesos/cni/weave.conf", "{}");
    sandbox.command("nsenter", "");
    // The names arrive while the plugin waits.
    sandbox.command("sleep", `touch ${sandbox.path(ALIASES)}/containers/$CNI_CONTAINERID/application/hosts`);
    sandbox.program(
      "opt/cni/bin/weave-net",
      `echo "$CNI_COMMAND" >>${sandbox.path("weave")}; echo '{"ip4":{"ip":"10.32.0.9/12"},"dns":{"search":["x"]}}'`,
    );
  });

  function plugin(command: string, value = "blog web", container = "c1") {
    const labels = { labels: [{ key: "cdktf-mesos:names", value }] };
    const input = sandbox.write(
      "input",
      JSON.stringify({ args: { "org.apache.mesos": { network_info: { labels } } } }),
    );
    const variables = `CNI_COMMAND=${command} CNI_CONTAINERID=${container} CNI_NETNS=/namespace`;
    return sandbox.shell([], `${variables} bash "$ROOT/bin/weave-aliases" <${input}`);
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
    expect(sandbox.read(`${ALIASES}/tasks/c1`)).toBe("blog 10.32.0.9 web\n");
  });

  it("starts no task whose application the masters do not know", async () => {
    const library = "opt/cdktf-mesos/lib/node.sh";
    sandbox.write(library, `${sandbox.read(library)}\nsleep() { :; }\n`);
    const { code, stderr } = await plugin("ADD", "shop");

    expect([code, sandbox.calls("systemctl")]).toEqual([1, []]);
    expect(stderr).toContain("no master serves the aliases of 'shop'");
    expect((await plugin("ADD", "../x")).stderr).toContain("is for tasks with an application, got '../x'");
  });

  it("removes a container's files, and gives each address back later", async () => {
    const left = () => ["tasks", "containers"].flatMap((name) => readdirSync(sandbox.path(ALIASES, name)));
    await plugin("ADD");
    await plugin("ADD", "blog", "c2");
    sandbox.command("sleep", `until [[ -e ${sandbox.path("later")} ]]; do /bin/sleep 0.05; done`);

    await plugin("DEL", "", "c2");
    expect(left()).toEqual(["c1", "c1"]);
    await plugin("DEL");
    expect(left()).toEqual([]);
    expect(sandbox.calls("systemctl").at(-1)).toEqual(["stop", "mesos-aliases@c1.service"]);
    expect((await plugin("DEL")).code).toBe(0);
    expect(sandbox.read("weave")).toBe("ADD\nADD\n");
    sandbox.write("later", "");
    await eventually(() => sandbox.read("weave") === "ADD\nADD\nDEL\nDEL\nDEL\n");
  });
});
