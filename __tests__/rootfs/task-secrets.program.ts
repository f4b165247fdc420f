import * as fs from "node:fs";
import { programText } from "../../lib/machine/programs";
import { NodeSandbox } from "./node-sandbox";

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
    sandbox.write("opt/cdktf-mesos/lib/start.js", programText("start"));
    sandbox.provideNode();
    sandbox.relocate("opt/cdktf-mesos/images/bin/mesos-containerizer", "/opt/cdktf-mesos-node");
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
      field(1, field(1, "KEY"), Buffer.from([3 * 8, 2]), field(4, field(3, field(1, PASSWORD)))),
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
});
