import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos-tools.js");

const GROUPS = { web: { tags: { Name: "shop-web" } }, db: {} };

describe("cdktf-mesos-tools reach", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-reach-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  const reach = (rules: object) => {
    const resource = { aws_security_group: GROUPS, ...rules };
    writeFileSync(join(folder, "cdk.tf.json"), JSON.stringify({ resource }));
    return spawnSync(process.execPath, [COMMAND, "reach", folder], { encoding: "utf8" });
  };
  const web = {
    security_group_id: "${aws_security_group.web.id}",
    ip_protocol: "tcp",
    from_port: 80,
    to_port: 80,
  };

  it("lists who reaches whom, and draws it beside the stack", () => {
    const open = { ...web, cidr_ipv4: "0.0.0.0/0", description: "the web" };
    const { status, stdout } = reach({ aws_vpc_security_group_ingress_rule: { open } });

    expect({ status, stdout }).toEqual({
      status: 0,
      stdout: "internet > shop-web: tcp 80 over the internet\n",
    });
    expect(readFileSync(join(folder, "reachability.md"), "utf8")).toBe(
      [
        "```mermaid",
        "flowchart LR",
        '  n1(["internet"])',
        '  n2["shop-web"]',
        '  n1 -->|"tcp 80"| n2',
        "```",
        "",
        "| from | to | what | over | why |",
        "|---|---|---|---|---|",
        "| internet | shop-web | tcp 80 | internet | the web |",
        "",
      ].join("\n"),
    );
  });

  const reachInProject = (stacks: readonly string[]) => {
    for (const stack of stacks) {
      mkdirSync(join(folder, "cdktf.out/stacks", stack), { recursive: true });
      writeFileSync(join(folder, "cdktf.out/stacks", stack, "cdk.tf.json"), '{ "resource": {} }');
    }
    return spawnSync(process.execPath, [COMMAND, "reach"], { cwd: folder, encoding: "utf8" });
  };

  it.each([
    [["blog"], "blog"],
    [["blog", "mesos"], "mesos"],
  ])("chooses among the stacks %j the stack %s", (stacks, chosen) => {
    expect(reachInProject(stacks)).toMatchObject({ status: 0, stderr: "" });
    expect(existsSync(join(folder, "cdktf.out/stacks", chosen, "reachability.md"))).toBe(true);
  });

  it.each([
    [["blog", "wiki"], "name the folder of a stack: cdktf.out/stacks/blog, cdktf.out/stacks/wiki"],
    [[], "run this command in your project's folder, without --skip-synth"],
  ])("cannot choose among the stacks %j", (stacks, message) => {
    const { status, stderr } = reachInProject(stacks);

    expect(status).toBe(1);
    expect(stderr).toContain(message);
  });

  it("fails for a rule that allows more than the other end does", () => {
    const out = { ...web, referenced_security_group_id: "${aws_security_group.db.id}" };

    expect(reach({ aws_vpc_security_group_egress_rule: { out } })).toMatchObject({
      status: 1,
      stderr:
        "cdktf-mesos-tools: aws_vpc_security_group_egress_rule.out allows shop-web to send tcp 80 to db, but db may not receive all of it\n",
    });
  });

  it("fails for a folder without a stack", () => {
    const { status, stderr } = spawnSync(process.execPath, [COMMAND, "reach", join(folder, "none")], {
      encoding: "utf8",
    });

    expect({ status, stderr }).toEqual({
      status: 1,
      stderr: expect.stringMatching(
        /^cdktf-mesos-tools: .*cdk\.tf\.json must be a file from a synth \(ENOENT.*\); run this command in your project's folder, without --skip-synth\n$/,
      ),
    });
  });
});
