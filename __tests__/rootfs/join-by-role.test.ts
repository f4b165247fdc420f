import { existsSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";

const EACH_BOOT = "var/lib/cloud/scripts/per-boot/join-by-role";
const STEPS = ["boot-node", "receive-files", "join-node"];

describe("a machine that joins by its role", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings({ JOIN_SECRET: "demo/agent-burst" });
    sandbox.command("sleep", "");
    const answer = JSON.stringify({ SecretString: JSON.stringify({ files: "archive", secrets: "lines" }) });
    sandbox.write("opt/cdktf-mesos/lib/aws.sh", `aws_json() { echo '${answer}'; }`);
    // each step fails the first time
    for (const step of STEPS) {
      const [calls, failed] = [sandbox.path("steps"), sandbox.path(`${step}.failed`)];
      sandbox.program(
        `opt/cdktf-mesos/bin/${step}`,
        `echo ${step} >>'${calls}'; [[ -e '${failed}' ]] || { : >'${failed}'; exit 1; }`,
      );
    }
  });

  afterEach(() => sandbox.remove());

  it("begins again after each step that fails, with longer pauses, and leaves no secret behind", async () => {
    expect(await sandbox.node("join-by-role")).toMatchObject({ code: 0 });
    expect(sandbox.read("steps").trim().split("\n")).toEqual([1, 2, 3, 3].flatMap((n) => STEPS.slice(0, n)));
    expect(sandbox.calls("sleep")).toEqual([["5"], ["10"], ["20"]]);
    expect(sandbox.snapshot("run")).toEqual({});
    expect(existsSync(sandbox.path(EACH_BOOT))).toBe(false);
  });

  it("continues after a reboot", async () => {
    sandbox.command("sleep", "exit 1");
    expect(await sandbox.node("join-by-role")).toMatchObject({ code: 1 });
    sandbox.command("sleep", "");

    expect(await sandbox.run(sandbox.path(EACH_BOOT), [])).toMatchObject({ code: 0 });
    expect(sandbox.read("steps")).toMatch(/join-node\n$/);
  });
});
