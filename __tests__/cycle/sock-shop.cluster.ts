import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { eventually } from "../../simulation/aws/account/eventually";
import { leftBehind } from "../../simulation/aws/account/leftovers";
import { type RehearsedProject, startRehearsedProject } from "../../simulation/rehearsal/rehearsed-project";
import type { ReplicaStatus } from "../../client/cluster/replicas";
import { freePort } from "../support/free-port";
import { onTerminal } from "../support/on-terminal";
import { describeTerraform } from "../support/terraform";
import { plainTranscript } from "./transcript";
import { withoutCli } from "./without-cli";

const SOURCE = join(__dirname, "../..");
const COMMAND = join(SOURCE, "tools/bin/sock-shop.js");
const CLUSTER = { CDKTF_MESOS_MASTER_COUNT: "3", CDKTF_MESOS_AGENT_COUNT: "2" };

describeTerraform("the command sock-shop, on a cluster of three masters", () => {
  let directory: string;
  let project: RehearsedProject;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-sock-shop-"));
    project = await startRehearsedProject({ source: SOURCE, directory });
    const { code, output } = await withoutCli(project, "deploy", ["mesos", "sock-shop"], CLUSTER);
    if (code !== 0) throw new Error(output.slice(-4_000));
  });

  afterAll(async () => {
    const footprint = { directory, sshPort: project.account.sshPort };
    await project.close();
    rmSync(directory, { recursive: true, force: true });
    expect(leftBehind(footprint)).toEqual([]);
  });

  /** A command of sock-shop while it runs: all it printed, and its standard output alone. */
  function start(...args: string[]) {
    const child = spawn(process.execPath, [COMMAND, ...args], {
      cwd: project.project,
      env: { ...process.env, ...project.variables() },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const said = { all: "", stdout: "" };
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      said.all += text;
      said.stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => (said.all += text));
    const ended = once(child, "close").then(([code]) => code as number | null);
    const interrupt = () => {
      child.kill("SIGINT");
      return ended;
    };
    const soon = async (condition: () => boolean) => expect(await eventually(condition, 60_000)).toBe(true);
    return { said, ended, interrupt, soon };
  }

  async function sockShop(...args: string[]) {
    const { said, ended } = start(...args);
    return { code: await ended, ...said };
  }

  const machinesOf = (role: string) =>
    project.account
      .machines()
      .filter(({ name }) => name.includes(role))
      .sort((one, other) => one.name.localeCompare(other.name));

  const frameworks = () =>
    Object.fromEntries(
      project.account.placements().map(({ task, framework }) => [task.replace(/-\d{14}$/, ""), framework]),
    );

  /** Whether each master has noted that a service is stopped. */
  async function statesOf(service: string): Promise<string[]> {
    const script =
      "if [[ -e /opt/cdktf-mesos/launcher/tasks/$0.paused ]]; then echo paused; else echo active; fi";
    const runs = machinesOf("master").map(({ id }) =>
      project.account.machine(id)?.run(["/bin/bash", "-c", script, service]),
    );
    return (await Promise.all(runs)).map((run) => run?.stdout.trim() ?? "");
  }

  it("status lists all replicas, and exits with 0 when all are healthy", async () => {
    const { code, all } = await sockShop("status");

    expect(code).toBe(0);
    expect(all).toMatch(/\n14 of 14 replicas are healthy\n$/);
    const shown = async (columns: number) => {
      const command = [
        "sh",
        "-c",
        `stty cols ${columns} rows 24 && "$@"`,
        "sh",
        process.execPath,
        COMMAND,
        "status",
      ];
      const options = { cwd: project.project, env: { ...process.env, ...project.variables() } };
      return (await promisify(execFile)(...onTerminal(...command), options)).stdout.replaceAll("\r", "");
    };
    const table = plainTranscript(await shown(100));
    expect(table.match(/^\S+-1 +running +healthy +agent-[12] +[\d.]+ +\d+ +[\w-]+:\S+$/gm)).toHaveLength(14);
    expect(table.match(/^\S+-db +agent-[12] +\d+% of .+ never$/gm)).toHaveLength(4);
    expect(table).toMatch(/^\* +front-end +\d+ +\d+ /m);
    expect(table).toMatch(/^protected services: 14 of 14\n\n14 of 14 replicas are healthy$/m);
    expect(await shown(80)).not.toMatch(/.{81}/);
    const { code: jsonCode, stdout } = await sockShop("status", "--json");
    expect(jsonCode).toBe(0);
    const copies = JSON.parse(stdout) as ReplicaStatus[];
    expect(copies.find(({ service }) => service === "carts")).toMatchObject({
      image: "weaveworksdemos/carts:0.4.8",
      unit: "active",
      mesos: [{ state: "TASK_RUNNING", healthy: true, framework: frameworks()["carts-1"] }],
    });
  });

  it("open prints the URLs of the agents", async () => {
    const { code, all } = await sockShop("open");

    expect(code).toBe(0);
    const addresses = machinesOf("agent").flatMap((machine) => machine.addresses);
    expect(all.trimEnd().split("\n").sort()).toEqual(addresses.map((address) => `http://${address}`).sort());
  });

  it("ssh logs in to each node by name or address, and returns the command's exit code", async () => {
    const [master] = machinesOf("master");
    const agent = machinesOf("agent").find(({ name }) => name.endsWith("agent-2"));

    expect(await sockShop("ssh", "master-1", "--", "hostname; exit 7")).toMatchObject({
      code: 7,
      all: `${master?.id}\n`,
    });
    const address = project.account.machine(agent?.id ?? "")?.address ?? "";
    expect((await sockShop("ssh", address, "hostname")).all).toBe(`${agent?.id}\n`);
    const { code, all } = await sockShop("ssh", "agent-2", "--", "ls /var/lib/mesos/agent");
    expect(code).toBe(0);
    expect(all).toBe("frameworks\nprovisioner\n");
  });

  it("logs prints the output of a healthy service, without the records of its starts", async () => {
    const { code, all } = await sockShop("logs", "carts", "--tail", "3");

    expect(code).toBe(0);
    expect(all).toMatch(/^carts-1 stdout \| Started with -Xms64m/m);
    expect(all).not.toContain("carts-1 unit ");
  });

  it("restart restarts only the named service, and logs -f follows its new output until Ctrl-C", async () => {
    const { "carts-1": old, ...others } = frameworks();
    const following = start("logs", "carts", "--follow");
    const started = () => following.said.all.split("| Started with").length - 1;
    await following.soon(() => started() === 1);

    const { code, all } = await sockShop("restart", "carts");

    expect(code).toBe(0);
    const { "carts-1": anew, ...same } = frameworks();
    expect(same).toEqual(others);
    expect(anew).toBeDefined();
    expect(anew).not.toBe(old);
    await following.soon(() => started() === 2);
    expect(await following.interrupt()).toBe(0);
    expect(all).toContain("carts-1 was restarted and is healthy\n");
  });

  it("stop stops a service on every master, start starts it again, and status --watch shows both", async () => {
    const watching = start("status", "--watch");
    const { "payment-1": old, ...others } = frameworks();
    const stopped = await sockShop("stop", "payment");

    expect(stopped.code).toBe(0);
    expect(old).toBeDefined();
    expect(frameworks()).toEqual(others);
    expect(await statesOf("payment")).toEqual(Array(3).fill("paused"));
    await watching.soon(() => /^payment-1 +stopped/m.test(watching.said.all));
    expect((await sockShop("status")).code).toBe(1);
    expect(stopped.all).toBe("payment is stopped\n");

    const { code, all } = await sockShop("start", "payment");

    expect(code).toBe(0);
    expect(frameworks()["payment-1"]).toBeDefined();
    expect(await statesOf("payment")).toEqual(Array(3).fill("active"));
    await watching.soon(() =>
      /^14 of 14 replicas are healthy\n$/m.test(watching.said.all.split("\n\n").at(-1) ?? ""),
    );
    await watching.interrupt();
    expect(all).toContain("payment is healthy\n");
  });

  it("console forwards to the web UI of masters and agents, which accepts the printed login", async () => {
    const port = String(await freePort());
    const console = start("console", "--port", port);
    await console.soon(() => console.said.all.includes("SOCKS proxy"));
    const [url = "", login = ""] = console.said.stdout.split("\n");
    writeFileSync(join(directory, "login"), `${login}\n`, { mode: 0o600 });
    const fetch = async (...args: string[]) => {
      const proxy = ["--socks5-hostname", `localhost:${port}`, "--retry", "10", "--retry-connrefused"];
      const curl = spawn("curl", ["--silent", "--location-trusted", "--max-time", "20", ...proxy, ...args]);
      let body = "";
      curl.stdout.setEncoding("utf8").on("data", (text: string) => (body += text));
      await once(curl, "close");
      return body;
    };

    const state = JSON.parse(await fetch("--config", join(directory, "login"), `${url}/state`));
    expect(state.slaves).toHaveLength(2);
    const agent = String(state.slaves[0].pid.split("@")[1]);
    const asked = JSON.parse(await fetch("--config", join(directory, "login"), `http://${agent}/state`));
    expect(asked.id).toBe(state.slaves[0].id);
    expect(await fetch("--write-out", "%{http_code}", `${url}/state`)).toBe("401");
    expect(await console.interrupt()).toBe(0);
    expect(console.said.stdout).toContain(`SOCKS proxy: localhost:${port}, until Ctrl-C\n`);
  });

  it("lists the services if it gets an unknown name", async () => {
    const { code, all } = await sockShop("restart", "cart");

    expect(code).toBe(2);
    expect(all).toMatch(
      /^sock-shop: SERVICE must be a deployed service, got "cart"; did you mean carts\? deployed: carts, carts-db, /,
    );
  });
});
