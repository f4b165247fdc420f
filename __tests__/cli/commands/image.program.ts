import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testCluster, testStack } from "../../support/stacks";
import { configurationOf } from "../../support/template";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos-tools.js");

/** Notes how it is called, and makes an image. */
const PACKER = `#!/bin/sh
echo "$*" "$AWS_ACCESS_KEY_ID" >>"$HOME/calls"
cp node.pkr.json user-data "$HOME"
if [ "$1" = build ]; then echo '{"builds": [{"artifact_id": "eu-west-1:ami-7"}]}' >manifest.json; fi
exit "\${PACKER_FAILS:-0}"
`;

describe("the command image", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  beforeAll(() => {
    mkdirSync(join(directory, "bin"));
    writeFileSync(join(directory, "bin/packer"), PACKER);
    chmodSync(join(directory, "bin/packer"), 0o755);
    const stack = testStack();
    testCluster(stack, {});
    writeFileSync(join(directory, "cdk.tf.json"), JSON.stringify(configurationOf(stack)));
  });

  function run(env: Record<string, string>, ...args: string[]) {
    const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, "image", ...args], {
      cwd: directory,
      env: { HOME: directory, PATH: `${join(directory, "bin")}:/usr/bin:/bin`, ...env },
      encoding: "utf8",
    });
    return { status, stdout, stderr };
  }

  it("has Packer make an image with the keys of the demo shop, and prints how to use it", () => {
    const keys = { TF_VAR_access_key: "AKIA1", TF_VAR_secret_key: "secret", TF_VAR_aws_region: "eu-west-1" };

    expect(run(keys, directory, "--name", "mine")).toEqual({
      status: 0,
      stderr: "",
      stdout: expect.stringMatching(
        /Made ami-7 in eu-west-1\.[^]*"machineImage": "ami-7"[^]*MachineImage\.fromId\("ami-7", "ubuntu"\)/,
      ),
    });
    expect(readFileSync(join(directory, "calls"), "utf8")).toBe("init . AKIA1\nbuild . AKIA1\n");
    expect(JSON.parse(readFileSync(join(directory, "node.pkr.json"), "utf8"))).toMatchObject({
      source: { "amazon-ebs": { node: { ami_name: "mine", region: "eu-west-1" } } },
    });
  });

  it("finds the stack of a project from new, whose master runs tasks", () => {
    expect(run({})).toMatchObject({ status: 1, stderr: expect.stringContaining("MesosCluster, got none") });
    const [stack, folder] = [testStack(), join(directory, "cdktf.out/stacks/my-app")];
    testCluster(stack, { mastersRunTasks: true, agentCount: 0 });
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "cdk.tf.json"), JSON.stringify(configurationOf(stack)));

    expect(run({})).toMatchObject({ status: 0, stdout: expect.stringContaining("Made ami-7") });
  });

  it("names the command images for a subcommand of docker image", () => {
    expect(run({}, "ls")).toMatchObject({ status: 1, stderr: expect.stringMatching(/run: npx \S+ images/) });
  });

  it("fails if Packer fails", () => {
    expect(run({ PACKER_FAILS: "1" }, directory)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("packer init failed, see above"),
    });
  });

  it("says where to get Packer", () => {
    expect(run({ PATH: "/nowhere" }, directory)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("there is no packer on PATH; install it: https://"),
    });
  });

  it("fails for a folder without a stack", () => {
    expect(run({}, join(directory, "none"))).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("run this command in your project's folder, without --skip-synth"),
    });
  });
});
