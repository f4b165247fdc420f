import { chmodSync, mkdirSync } from "node:fs";

import type { NodeRole } from "../../../lib/machine/setup/machine-files";
import { NODE_SECRETS } from "../../../lib/machine/setup/machine-secrets";
import type { Machine } from "../../../simulation/rehearsal/machine";
import { hostPath } from "../../../simulation/rehearsal/machine-path";
import { standInForNode } from "../../../simulation/rehearsal/node-stand-ins";
import { writeUserDataFiles } from "../../../simulation/rehearsal/user-data";
import { bootTestMachine } from "./support";

const BIN = "/opt/cdktf-mesos/bin";
const HANDED = "/home/ubuntu/.cdktf-mesos/join.env";
const LOGIN = "/etc/cdktf-mesos/secrets/curl";
const WEAVE = "/etc/cdktf-mesos/secrets/weave";
const JOINED = "/etc/cdktf-mesos/secrets/joined";
const SECRET = "0123456789abcdef".repeat(4);
/** Names of what an agent is handed. */
const NAMES = "MESOS_AGENT_SECRET MESOS_OPERATOR_SECRET WEAVE_PASSWORD";
const AUTH = Buffer.from('{"auths":{}}').toString("base64");

describe("the simulators for a node's programs", () => {
  let machine: Machine;
  let powerOff: () => Promise<void>;

  beforeAll(async () => {
    ({ machine, powerOff } = await bootTestMachine());
    standInForNode(machine);
    mkdirSync(hostPath(machine.root, "/home/ubuntu/.cdktf-mesos"), { mode: 0o700 });
  });
  afterAll(() => powerOff());

  const bash = (script: string) => machine.run(["bash", "-c", script]);

  async function play(role: NodeRole, masters = "10.0.0.4"): Promise<void> {
    const content = `CLUSTER_NAME="demo"\nMASTERS="${masters}"\nNODE_ROLE="${role}"\n`;
    writeUserDataFiles(machine.root, [{ path: "/etc/cdktf-mesos/node.env", permissions: "0644", content }]);
    await bash(`rm -rf ${JOINED}`);
  }

  function lines(role: NodeRole): string[] {
    return NODE_SECRETS.filter(({ roles }) => roles.includes(role)).map(({ name }) => `${name}="${SECRET}"`);
  }

  function join(handed: string[]) {
    const content = handed.map((line) => `${line}\n`).join("");
    writeUserDataFiles(machine.root, [{ path: HANDED, permissions: "0644", content }]);
    return bash(`${BIN}/join-node ${HANDED}`);
  }

  it("are at the paths of the real programs, and cloud-init has finished", async () => {
    expect(await bash(`cd ${BIN}; echo *; cloud-init status --wait`)).toEqual({
      code: 0,
      stdout:
        "await-rules cluster-status join-node kept-logs node-status order-reboots receive-files serve-role\nstatus: done\n",
      stderr: "",
    });
    expect(await bash("cloud-init clean")).toMatchObject({ code: 1 });
  });

  it.each(["master", "agent"] as const)("let a %s join with the secrets of the table", async (role) => {
    await play(role);
    expect(await bash(`${BIN}/node-status --wait 900`)).toMatchObject({
      code: 1,
      stdout: "waiting  secrets    none was handed over yet\n",
    });

    expect(await join(lines(role).reverse())).toEqual({ code: 0, stdout: "", stderr: "" });

    expect(await bash(`${BIN}/node-status --wait 900`)).toEqual({
      code: 0,
      stdout: `ok       secrets    those of ${role} of demo\n`,
      stderr: "",
    });
  });

  it("keep only a checksum of the upload, and the secrets that Mesos' API and the feed need", async () => {
    await play("agent");
    const options = [`REGISTRY_AUTH_JSON="${AUTH}"`, `TLS_AUTHORITY_KEY="${SECRET}"`];
    const handed = [...lines("agent"), ...options];
    await join(handed);

    const { stdout } = await bash(
      `ls ${HANDED}; grep -rlE '${SECRET}|${AUTH}' /etc /home /opt /root /run /tmp /var | sort; cat ${WEAVE} ${LOGIN} ${JOINED}`,
    );
    const { stdout: checksum } = await machine.run(["sha256sum"], { input: `${handed.join("\n")}\n` });
    const login = `user = "operator:${SECRET}"\n`;
    expect(stdout).toBe(
      `${LOGIN}\n${WEAVE}\nWEAVE_PASSWORD="${SECRET}"\n${login}${checksum.replace("  -", "")}`,
    );
  });

  it.each<[string, NodeRole, (given: string[]) => string[], string]>([
    ["one is missing", "agent", ([, ...rest]) => rest, `needs ${NAMES}, got MESOS`],
    [
      "one is a master's",
      "agent",
      (all) => [...all, `ZOOKEEPER_SECRET="${SECRET}"`],
      "got MESOS_AGENT_SECRET",
    ],
    [
      "one is listed twice",
      "master",
      (all) => [...all, ...all.slice(0, 1)],
      "a machine that is master needs MESOS_AGENT_SECRET MESOS_LAUNCHER_SECRET",
    ],
    [
      "none is there",
      "master",
      () => [],
      "a machine that is master needs MESOS_AGENT_SECRET MESOS_LAUNCHER_SECRET",
    ],
    ["one is empty", "agent", ([, ...rest]) => ['WEAVE_PASSWORD=""', ...rest], "WEAVE_PASSWORD must be 64"],
    [
      "one is not a hash",
      "agent",
      ([, ...rest]) => [`WEAVE_PASSWORD="${SECRET.toUpperCase()}"`, ...rest],
      "WEAVE_PASSWORD must be 64 hexadecimal digits in double quotes",
    ],
    [
      "a master has credentials for registries",
      "master",
      (all) => [...all, `REGISTRY_AUTH_JSON="${AUTH}"`],
      "REGISTRY_AUTH_JSON must be 64",
    ],
    [
      "credentials are no configuration of Docker",
      "agent",
      (all) => [...all, 'REGISTRY_AUTH_JSON="bm9uZQ=="'],
      "REGISTRY_AUTH_JSON must be a configuration of Docker",
    ],
  ])("refuse the upload when %s, and print no value", async (_, role, change, message) => {
    await play(role);

    const { code, stderr } = await join(change(lines(role)));

    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(`^join-node: .*${message}`) });
    expect(stderr).not.toContain(SECRET.slice(0, 16));
    expect(await bash(`test -e ${JOINED}`)).toMatchObject({ code: 1 });
  });

  it("refuse an upload that other users could read", async () => {
    await play("agent");
    const directory = hostPath(machine.root, "/home/ubuntu/.cdktf-mesos");
    chmodSync(directory, 0o755);

    expect(await join(lines("agent"))).toMatchObject({
      code: 1,
      stderr: `join-node: the directory of ${HANDED} must be its owner's only, got mode 755\n`,
    });
    chmodSync(directory, 0o700);
  });

  it.each<[string, NodeRole, boolean, string, number, string]>([
    ["is as declared", "master", true, "--wait 900 3 3", 0, "ok       cluster    3 masters, 3 agents\n"],
    [
      "has other masters",
      "master",
      true,
      "--wait 900 3 1",
      1,
      "failed   cluster    has 3 masters, asked for 1\n",
    ],
    [
      "is asked for on an agent",
      "agent",
      true,
      "--wait 900 3 3",
      1,
      "failed   cluster    asked on a machine that is no master, or has not joined\n",
    ],
    [
      "is asked for too early",
      "master",
      false,
      "--wait 900 3 3",
      1,
      "failed   cluster    asked on a machine that is no master, or has not joined\n",
    ],
    ["is not asked for properly", "master", true, "--wait 900", 2, ""],
  ])("report that a cluster %s", async (_, role, joined, args, code, stdout) => {
    await play(role, "10.0.0.4 10.0.0.20 10.0.0.5");
    if (joined) await join(lines(role));

    expect(await bash(`${BIN}/cluster-status ${args}`)).toMatchObject({ code, stdout });
  });
});
