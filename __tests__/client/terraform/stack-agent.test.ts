import { join } from "node:path";
import { TerraformVariable } from "cdktf";

import { HostCluster, MesosTask } from "../../../lib";
import type { Template } from "../../../client/stacks/template";
import { keyFilesOf } from "../../../client/terraform/stack-agent";
import { writeProject } from "../../compose/projects";
import { testCluster, testStack } from "../../support/stacks";

describe("keyFilesOf", () => {
  it("finds the keys of a cluster, a host and the bastion", () => {
    const stack = testStack();
    const privateKeyFile = new TerraformVariable(stack, "key", { default: "~/of host" }).stringValue;
    const server = { host: "192.0.2.1", privateKeyFile };
    const ssh = { privateKeyFile: "/of/all", bastionHost: "192.0.2.9", bastionPrivateKeyFile: "/of bastion" };
    const cluster = new HostCluster(stack, "Cluster", {
      clusterName: "demo",
      masters: [server],
      agents: [server],
      ssh,
    });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27" });

    expect(keyFilesOf(stack.toTerraform() as Template, []).sort()).toEqual([
      "/of bastion",
      "/of/all",
      "~/of host",
    ]);
  });

  it("takes a variable from the last argument that sets it", () => {
    const stack = testStack();
    const privateKeyFile = new TerraformVariable(stack, "key", {}).stringValue;
    testCluster(stack, { agentCount: 1, ssh: { privateKeyFile } });
    const template = stack.toTerraform() as Template;
    const folder = writeProject({
      hcl: '# key = "/old"\r\nmy_key = "/other"\r\nkey = "/hcl"\r\n',
      json: '{"key": "/json"}',
    });

    expect(keyFilesOf(template, [])).toEqual(["${var.key}"]);
    expect(keyFilesOf(template, ["-var=key=/first", `-var-file=${join(folder, "hcl")}`])).toEqual(["/hcl"]);
    expect(keyFilesOf(template, [`-var-file=${join(folder, "json")}`])).toEqual(["/json"]);
    expect(keyFilesOf(template, ["-var", "key=/last"])).toEqual(["/last"]);
  });
});
