/** Plain Terraform with `clusterSecret`. The host is a folder, and only the steps that guard its passwords run. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { TerraformResource, TerraformStack, TerraformVariable } from "cdktf";
import { HostCluster } from "../../../../lib";
import { forgetPasswordHash } from "../../../../client/cluster/state-copy/secret";
import {
  describeTerraform,
  StackFolder,
  type TerraformProject,
  terraformProject,
} from "../../../support/terraform";

const HOST = "127.0.0.11";
const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");
const REFUSED = { code: 1, output: expect.stringContaining("has other passwords") };

describeTerraform("a cluster with a secret of the user", () => {
  let project: TerraformProject;
  let stack: StackFolder;
  let router: string;
  const at = (...parts: string[]) => join(project.directory, ...parts);

  function declare(scope: TerraformStack): void {
    const secret = new TerraformVariable(scope, "secret", { type: "string", default: "", sensitive: true });
    secret.addOverride("ephemeral", true);
    const hosts = [{ host: HOST }];
    new HostCluster(scope, "Mesos", {
      clusterName: "home",
      masters: hosts,
      agents: hosts,
      ssh: { privateKeyFile: at("key") },
      clusterSecret: secret.stringValue,
      router: { cidrs: ["10.0.0.0/8"] },
    });
    for (const one of scope.node.findAll().filter((any) => any instanceof TerraformResource)) {
      one.provisioners = one.provisioners?.filter(
        (step) => "command" in step && /^(compare-passwords|keep-secret)$/.test(step.command),
      );
      if (one.provisioners?.length === 0) one.provisioners = undefined;
      if (one.node.path.endsWith("Routers/Master1")) router = `null_resource.${one.friendlyUniqueId}`;
    }
  }

  beforeAll(async () => {
    project = await terraformProject();
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", at("key")]);
    for (const folder of ["root", "etc/cdktf-mesos/secrets"])
      fs.mkdirSync(at(HOST, folder), { recursive: true });
    const write = (file: string, line: string) =>
      fs.writeFileSync(at(HOST, "etc/cdktf-mesos", file), `${line}\n`);
    write("node.env", 'CLUSTER_NAME="home"');
    write("secrets/joined", "");
    write("secrets/weave", `WEAVE_PASSWORD="${sha256("weave:right")}"`);
    project.synth((app) => declare(new TerraformStack(app, "one")));
    const { directory, env } = project.stack("one");
    stack = new StackFolder(directory, {
      ...env,
      HOME: at(),
      MASTERS: at(),
      PATH: `${join(__dirname, "bin")}:${env.PATH}`,
    });
    expect(await stack.apply("-var=secret=right")).toEqual({
      code: 0,
      output: expect.stringContaining("Apply complete"),
    });
  });
  afterAll(() => project.close());

  it("plans no change with the same secret, and keeps its hash out of the state", async () => {
    expect(await stack.plan("-var=secret=right", "-detailed-exitcode")).toMatchObject({ code: 0 });
    expect(JSON.stringify(await stack.stateJson())).not.toContain(sha256(sha256("weave:right")).slice(0, 8));
  });

  it.each(["mistaken", ""])("refuses a plan with the secret %j", async (secret) => {
    const run = await stack.plan(`-var=secret=${secret}`);

    expect(run).toEqual(REFUSED);
    expect(run.output).not.toMatch(/mistaken|[0-9a-f]{64}/);
  });

  it("can be destroyed without the secret", async () => {
    expect(await stack.plan("-destroy")).toMatchObject({ code: 0 });
  });

  it("sends a router no other passwords from a folder that lacks the hash", async () => {
    forgetPasswordHash(project.directory, "home");

    const run = await stack.apply("-var=secret=mistaken", `-replace=${router}`);

    expect(run.code).toBe(1);
    expect(run.output.replace(/\s+/g, " ")).toContain("none were sent");
  });
});
