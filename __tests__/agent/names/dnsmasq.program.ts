import { type ChildProcess, spawn } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { existsSync, mkdirSync } from "node:fs";
import type { Machine } from "../../../machines/agent/machine";
import { followNames } from "../../../machines/agent/names/follower";
import { ALIASES_FOLDER, NAMES_FOLDER } from "../../../machines/agent/names/paths";
import { nodeMachine } from "../../../machines/agent/system/node-machine";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import { within } from "../../../simulation/lab/within";
import { NodeSandbox } from "../../rootfs/node-sandbox";
import { testWith } from "../../rootfs/test-with";
import { freePort } from "../../support/free-port";
import { replica, stateOf, tablesOf } from "./states";

const [OUTSIDE, AGENT, TASK] = ["127.0.0.1", "127.0.0.2", "127.0.0.11"];
const WEB = `web.${TASK_DOMAIN}`;

let sandbox: NodeSandbox;
let port: number;
const servers = new Map<string, ChildProcess>();

beforeEach(async () => {
  [sandbox, port] = [new NodeSandbox("agent"), await freePort()];
  // As root, it would change to a user who cannot read the sandbox.
  sandbox.program("usr/sbin/dnsmasq", 'exec dnsmasq --user=root --group= "$@"');
  const script = sandbox.read("opt/cdktf-mesos/bin/serve-names").replace("PORT=53", `PORT=${port}`);
  sandbox.write("serve", script.replace("--pid-file=", `--pid-file=${sandbox.path("pid")}\${1:-}`));
});
afterEach(() => {
  for (const server of servers.values()) server.kill();
  for (const file of ["pid127.53.0.1", "pid127.53.0.2"])
    if (existsSync(sandbox.path(file))) process.kill(Number(sandbox.read(file)));
  sandbox.remove();
});

function resolver(server: string): Resolver {
  const one = new Resolver();
  one.setServers([`${server}:${port}`]);
  return one;
}

async function start(address: string, program: string, args: string[]): Promise<void> {
  const env = { ...process.env, NODE_ADDRESS: AGENT, NODE_RESOLVERS: `${OUTSIDE}#${port}` };
  servers.set(address, spawn(program, args, { env, stdio: "ignore" }));
  await within(20, "the start of dnsmasq", () => resolver(address).resolve4("ready.test"));
}

/** Does what systemd would, with another port than 53. */
function machine(): Machine {
  const real = nodeMachine(sandbox.directory);
  const run: Machine["processes"]["run"] = async (program, [verb, unit = ""]) => {
    if (verb === "restart")
      return real.processes.run("bash", [sandbox.path("serve"), unit.replace(/.*@|\.service/g, "")]);
    const file = `${NAMES_FOLDER}/servers`;
    if (verb === "kill") sandbox.write(file, sandbox.read(file).replace(/\.\d$/gm, `$&#${port}`));
    servers.get(program === "flock" ? TASK : AGENT)?.kill("SIGHUP");
    return { code: 0, stdout: "", stderr: "" };
  };
  return { ...real, processes: { ...real.processes, run }, watch: jest.fn() };
}

/** @param expected addresses or an error, by a name and perhaps a type */
function expectAnswers(server: string, expected: Record<string, string>) {
  return within(20, "the answers", async () => {
    for (const [question, answer] of Object.entries(expected)) {
      const [name = "", type = "A"] = question.split(" ");
      const got = await (resolver(server).resolve(name, type) as Promise<string[]>).then(
        (all) => all.sort().join(),
        ({ code }: { code: string }) => code,
      );
      expect([question, got]).toEqual([question, answer]);
    }
  });
}

testWith("dnsmasq", "dnsmasq answers from the follower's files, and passes on all other names", async () => {
  await start(OUTSIDE, "dnsmasq", [
    ...[
      "--no-daemon",
      "--conf-file=/dev/null",
      "--no-resolv",
      "--bind-interfaces",
      `--listen-address=${OUTSIDE}`,
    ],
    ...[
      `--port=${port}`,
      "--address=/#/192.0.2.1",
      "--address=/#/2001:db8::1",
      "--host-record=agent.example,10.0.1.1",
    ],
  ]);
  await start(AGENT, "bash", [sandbox.path("serve")]);
  await expectAnswers(AGENT, { [WEB]: "ENOTFOUND" });

  mkdirSync(sandbox.path(ALIASES_FOLDER, "containers/c1/application"), { recursive: true });
  sandbox.write(`${ALIASES_FOLDER}/tasks/c1`, "blog 10.32.0.9 early\n");
  const follower = followNames(machine(), jest.fn());
  const apply = (...tasks: ReturnType<typeof replica>[]) =>
    follower.apply(tablesOf(stateOf(tasks), { aliases: { app: "blog app" } }));
  await apply(replica("web-1", "10.32.0.2", "blog my_web.example"));
  const unit = sandbox.read("etc/systemd/system/mesos-aliases@.service").replaceAll("\\\n", "");
  const options = (/^ExecStart=\S+ (.*)$/m.exec(unit)?.[1] ?? "")
    .replaceAll(`${ALIASES_FOLDER}/containers/%i`, sandbox.path(ALIASES_FOLDER, "containers/c1"))
    .replace("${NODE_ADDRESS}", `${AGENT}#${port}`)
    .replace("61053", `${port}`);
  await start(TASK, "dnsmasq", ["--no-daemon", ...options.split(/\s+/)]);

  await expectAnswers(AGENT, {
    [WEB]: "10.32.0.2",
    [`${WEB} AAAA`]: "ENODATA",
    [`no.${WEB}`]: "ENOTFOUND",
    "_leader._tcp.weave.local": "ENODATA",
    "tasks.web": "10.32.0.2",
    "my.tasks.web": "192.0.2.1",
    "1.1.0.10.in-addr.arpa PTR": "agent.example",
  });
  expect(await resolver(AGENT).resolve4(WEB, { ttl: true })).toMatchObject([{ ttl: 5 }]);
  await expectAnswers(TASK, {
    web: "10.32.0.2",
    "My_Web.example": "10.32.0.2",
    early: "10.32.0.9",
    "web AAAA": "ENODATA",
    app: "ENOTFOUND",
    "example.app": "192.0.2.1",
    example: "192.0.2.1",
  });

  // So many that the answers need TCP.
  const addresses = Array.from({ length: 100 }, (_, index) => `10.32.1.${100 + index}`);
  const pair = [1, 2].map((number) => replica(`pair-${number}`, `10.32.2.${number}`));
  await apply(...pair, ...addresses.map((address, index) => replica(`web-${index}`, address)));
  await expectAnswers(TASK, { [WEB]: addresses.join(), web: addresses.join() });
  // Clients ask for both types, and take the first address.
  const first = async (name: string) => {
    await expectAnswers(AGENT, { [`${name} AAAA`]: "ENODATA" });
    return (await resolver(AGENT).resolve4(name))[0];
  };
  for (const name of ["tasks.pair", `pair.${TASK_DOMAIN}`, "slave.weave.local"])
    expect(await first(name)).not.toBe(await first(name));
  expect(await resolver(AGENT).resolveSrv(`_web._tcp.${TASK_DOMAIN}`)).toHaveLength(100);
});
