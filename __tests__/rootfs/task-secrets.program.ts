import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { NodeSandbox } from "./node-sandbox";
import { shipped } from "./sandbox";

const WRAPPER = "opt/cdktf-mesos/images/bin/mesos-containerizer";
const PASSWORD = 'canary ä"\\=\n';
const SCRIPT = `echo "é\\"\n${"#".repeat(200)}`;

const IMAGE_VARIABLE = { name: "LANG", type: "VALUE", value: "C" };
const ENVIRONMENT = `--task_environment=${JSON.stringify({
  variables: [IMAGE_VARIABLE, { name: "KEY", type: "VALUE", value: PASSWORD }],
})}`;
const secret = { type: "VALUE", value: { data: Buffer.from(PASSWORD).toString("base64") } };
const COMMAND = `--task_command=${JSON.stringify({
  environment: { variables: [{ name: "KEY", secret, type: "SECRET" }] },
  value: "/entrypoint",
})}`;

/** A text or message in a protocol buffer, of less than 16 KiB. */
function field(number: number, ...parts: (string | Buffer)[]): Buffer {
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const size = bytes.length < 128 ? [bytes.length] : [128 + (bytes.length % 128), bytes.length >> 7];
  return Buffer.concat([Buffer.from([number * 8 + 2, ...size]), bytes]);
}

const valueOf = (flag = ""): unknown => JSON.parse(flag.slice(flag.indexOf("=") + 1));

describe("the secrets of a task", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.program(
      "opt/cdktf-mesos/images/bin/real/mesos-containerizer",
      'echo "$*" >&2; echo "$MESOS_CONTAINERIZER_LAUNCH_INFO"',
    );
  });
  afterEach(() => sandbox.remove());

  /** The flags that an executor gets, if the agent starts it with these. */
  async function executorFlags(...flags: string[]): Promise<string[]> {
    const variables = [
      field(1, field(1, "MODE"), field(2, "test")),
      field(1, field(1, "KEY"), field(4, field(3, field(1, PASSWORD)))),
    ];
    const noShell = Buffer.from([6 * 8, 0]);
    const command = field(7, field(2, ...variables), field(3, "sh"), noShell, field(7, ""), field(7, SCRIPT));
    fs.writeFileSync(
      sandbox.path("run/config"),
      Buffer.concat([Buffer.alloc(4), field(9, field(1, "web"), command)]),
    );
    const { stdout, stderr } = await sandbox.run(sandbox.path(WRAPPER), ["launch"], {
      MESOS_CONTAINERIZER_RUNTIME_DIRECTORY: sandbox.path("run"),
      MESOS_CONTAINERIZER_LAUNCH_INFO: JSON.stringify({ command: { arguments: ["--rootfs=/r", ...flags] } }),
    });
    expect(stderr).toBe("launch\n");
    return JSON.parse(stdout).command.arguments.slice(1);
  }

  it("are not in the arguments of its executor", async () => {
    expect((await executorFlags(ENVIRONMENT, COMMAND)).map(valueOf)).toEqual([
      { variables: [IMAGE_VARIABLE, { name: "KEY", type: "VALUE" }] },
      { environment: { variables: [{ name: "KEY", type: "SECRET" }] }, value: "/entrypoint" },
    ]);
  });

  it("are not in its own command, which the executor passes on", async () => {
    expect(await executorFlags(ENVIRONMENT)).toContain(
      `--task_command=file://${sandbox.path("run/task-command")}`,
    );
    expect(JSON.parse(sandbox.read("run/task-command"))).toEqual({
      shell: false,
      value: "sh",
      arguments: ["", SCRIPT],
      environment: {
        variables: [
          { name: "MODE", value: "test" },
          { name: "KEY", type: "SECRET" },
        ],
      },
    });
  });

  it("reach it from the executor's environment, or it does not start", async () => {
    const secrets = { KEY: PASSWORD, EMPTY: "", RANDOM: "€é".repeat(3000) };
    const variables = [IMAGE_VARIABLE, ...Object.keys(secrets).map((name) => ({ name, type: "VALUE" }))];
    const args = [
      "launch",
      `--launch_info=${JSON.stringify({ rootfs: "/r", environment: { variables } })}`,
      "--more",
    ];

    const { stdout, stderr } = await sandbox.run(sandbox.path(WRAPPER), args, secrets);

    expect(stderr).toBe("launch --more\n");
    expect(JSON.parse(stdout).environment.variables).toEqual([
      IMAGE_VARIABLE,
      ...Object.entries(secrets).map(([name, value]) => ({ name, type: "VALUE", value })),
    ]);
    expect(await sandbox.run(sandbox.path(WRAPPER), args)).toMatchObject({
      stdout: "",
      stderr: expect.stringContaining("lacks the secret KEY"),
    });
  });

  // Only root may write to the memory of any process.
  (process.getuid?.() === 0 ? it : it.skip)(
    "are hidden by repair-host while it runs on a host of 0.4.0",
    async () => {
      const installed = () =>
        ["images", "lib"].map((folder) =>
          execFileSync("diff", ["-r", `upload/${folder}`, `opt/cdktf-mesos/${folder}`], {
            cwd: sandbox.directory,
            encoding: "utf8",
          }),
        );
      fs.cpSync(sandbox.path("opt/cdktf-mesos"), sandbox.path("upload"), { recursive: true });
      sandbox.program("upload/bin/correct-inventory", "");
      fs.mkdirSync(sandbox.path("var/lib/cdktf-mesos/host"), { recursive: true });
      const sourced =
        fs
          .readFileSync(shipped(`machine/rootfs/agent/${WRAPPER}`), "utf8")
          .match(/lib\/(?!in-root)[\w-]+\.sh/g) ?? [];
      const programs = ["mesos-containerizer", "task-command", "follow-image", "grant-access"];
      for (const file of [...sourced, ...programs.map((name) => `images/bin/${name}`)])
        sandbox.write(`opt/cdktf-mesos/${file}`, "earlier");
      const executor = spawn(
        process.execPath,
        ["-e", "console.log(); process.stdin.resume()", "--", ENVIRONMENT, COMMAND],
        {
          argv0: "mesos-executor",
          env: { KEY: PASSWORD },
        },
      );
      await once(executor.stdout, "data");
      sandbox.write("sys/fs/cgroup/mesos/a/leaf/cgroup.procs", `${executor.pid}\n`);

      const result = await sandbox.run(sandbox.path("upload/bin/repair-host"), []);
      const flags = fs.readFileSync(`/proc/${executor.pid}/cmdline`, "utf8").split("\0").slice(4, 6);
      executor.stdin.end();

      expect(await once(executor, "exit")).toEqual([0, null]);
      expect(result).toMatchObject({ code: 0, stderr: "" });
      expect(valueOf(flags[0])).toEqual({ variables: [IMAGE_VARIABLE, { name: "KEY", type: "VALUE" }] });
      expect(flags[1]).toMatch(/"value":\{ +\}/);
      expect(installed()).toEqual(["", ""]);
    },
  );
});
