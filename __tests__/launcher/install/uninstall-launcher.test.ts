import { NODE_ENV_PATH, NODE_JS, NODE_JS_CHECKSUM } from "../../../lib/contracts/file-paths";
import { COMMANDS } from "../../../machines/launcher/commands";
import type { Command } from "../../../machines/launcher/commands/command";
import { definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { Master, ROOT, UNITS } from "./master";

const [WEB, SHOP] = ["web-1-20260101000000", "web-shop-1-20260101000000"];

/** A master that does not lead, so that it first only removes definitions. */
async function installed(): Promise<Master> {
  const master = new Master();
  await master.installLauncher();
  for (const task of [WEB, SHOP]) master.install(definitionOf(task));
  const frameworks = [frameworkJson("F-1", taskJson(WEB)), frameworkJson("F-2", taskJson(SHOP))];
  master.state = masterState(frameworks, { leader: "master@10.0.0.2:5050" });
  return master;
}

const run = (master: Master, name: string, ...args: string[]) =>
  master.run(name, COMMANDS[name] as Command, args);
const uninstall = (master: Master, ...names: string[]) =>
  run(master, "uninstall-launcher", "1/shop", ...names, "--format=7");

describe("uninstall-launcher", () => {
  it("ends the tasks and removes everything", async () => {
    const master = await installed();
    master.files.put(`${ROOT}/images/web`, "");

    const { code, stderr } = await uninstall(master, "web", "web-shop", "gone");

    expect([code, stderr]).toEqual([0, expect.stringMatching(`uninstall-launcher: removed ${ROOT}\n$`)]);
    expect(master.tornDown).toEqual(["F-1", "F-2"]);
    expect([master.installed(), master.units.size]).toEqual([{}, 0]);
    expect(master.calls).toContain(`${ROOT}/bin/keep-images remove --format=7`);
  });

  it.each([
    ["removes the Node that a deploy has installed", [NODE_JS_CHECKSUM], false],
    ["leaves the Node of the host's owner", [], true],
    ["leaves Node on a machine that we have set up", [NODE_JS_CHECKSUM, NODE_ENV_PATH], true],
  ])("%s", async (_, files, stays) => {
    const master = await installed();
    for (const file of [NODE_JS, ...files]) master.files.put(file, "");
    await uninstall(master, "web", "web-shop");

    expect(master.files.exists(NODE_JS)).toBe(stays);
  });

  it("leaves the services and jobs of other stacks, and the files that they need", async () => {
    const master = await installed();
    for (const job of ["backup", "report"]) master.files.put(`${ROOT}/jobs/${job}.json`, "{}");

    const { code, stderr } = await uninstall(master, "web", "report");

    expect([code, stderr]).toEqual([
      0,
      expect.stringMatching(`${ROOT} stays for services of other stacks: backup, web-shop\n$`),
    ]);
    expect(master.tornDown).toEqual(["F-1"]);
    expect([...master.units.keys()]).toEqual(["mesos-launcher.service"]);
  });

  it("warns and continues if no master leads", async () => {
    const master = await installed();
    master.state = undefined;

    expect(await uninstall(master, "web", "web-shop")).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("no leading master answers, so tasks may still run"),
    });
  });
});

describe("remove-job --unit", () => {
  it("stops the process and removes its units, for a host that leaves its cluster", async () => {
    const master = await installed();

    expect(await run(master, "remove-job", "--unit")).toMatchObject({ code: 0 });

    expect([master.files.list(UNITS), master.units.size]).toEqual([["multi-user.target.wants"], 0]);
  });
});
