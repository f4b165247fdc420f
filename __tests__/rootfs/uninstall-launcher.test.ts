import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { Sandbox } from "./sandbox";

describe("uninstall-launcher", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.templateOfUnits();
    sandbox.relocate("launcher/bin/uninstall-launcher", "/etc/systemd/system");
    sandbox.command("systemctl", "");
    for (const task of ["web-1-20260101000000", "web-shop-1-20260101000000"]) {
      sandbox.write(`launcher/tasks/${task}.json`, "{}");
    }
  });

  afterEach(() => sandbox.remove());

  const uninstall = (...services: string[]) => sandbox.run(join(root, "bin/uninstall-launcher"), services);
  const template = () => existsSync(sandbox.path("etc/systemd/system/mesos-task@.service"));

  it("removes everything once no service is left", async () => {
    const { code, stderr } = await uninstall("web", "web-shop");

    expect([code, stderr]).toEqual([
      0,
      "stop-task: web-1-20260101000000 is stopped\nstop-task: web-shop-1-20260101000000 is stopped\n" +
        `uninstall-launcher: removed ${root}\n`,
    ]);
    expect([existsSync(root), template()]).toEqual([false, false]);
  });

  it("leaves the services of other stacks, and what they need", async () => {
    const { code, stderr } = await uninstall("web");

    expect([code, stderr]).toEqual([
      0,
      "stop-task: web-1-20260101000000 is stopped\n" +
        `uninstall-launcher: ${root} stays for services of other stacks: web-shop\n`,
    ]);
    expect(readdirSync(join(root, "tasks"))).toEqual(["web-shop-1-20260101000000.json"]);
    expect(template()).toBe(true);
  });

  it("stops every service when earlier releases call it, which name none", async () => {
    expect((await uninstall()).code).toBe(0);

    expect(sandbox.calls("systemctl")[0]).toEqual(
      ["--quiet", "--no-reload", "disable", "--now"].concat(
        ["web", "web-shop"].map((service) => `mesos-task@${service}-1-20260101000000.service`),
      ),
    );
    expect(existsSync(root)).toBe(false);
  });
});
