import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { lacksData } from "../../../../machines/agent/uploads/system/upload-store";
import { Sandbox } from "../../../rootfs/sandbox";

const SCRIPT = join(__dirname, "../../../../cli/commands/recover/bin/lost-volumes");

let sandbox: Sandbox;
const run = (verb: string, ...args: string[]) =>
  sandbox.run(SCRIPT, [verb, sandbox.path("state/mark"), ...args]);
const survey = async () =>
  (await run("survey", ...["new", "unused", "live"].map((name) => sandbox.path(name)))).stdout;

beforeEach(() => {
  sandbox = new Sandbox();
  sandbox.command("sudo", 'exec "${@:2}"');
  sandbox.command("sync", "");
  sandbox.write("live/data/.row", "1");
  mkdirSync(sandbox.path("unused/data"), { recursive: true });
});
afterEach(() => sandbox.remove());

test("volumes without data are blocked, and the next run sees that", async () => {
  const [fresh, unused] = [sandbox.path("new"), sandbox.path("unused")];
  expect(await survey()).toBe("new missing\nunused empty\nlive data\n");

  await run("prepare", "block", fresh, "adopt", fresh, "block", unused);

  expect(await survey()).toBe("begun\nnew blocked\nunused blocked\nlive data\n");
  expect([lacksData(fresh), lacksData(unused), existsSync(`${fresh}/arrived`)]).toEqual([true, true, true]);
  await run("end");
  expect(await survey()).not.toContain("begun");
});

test("a volume that has got data since the survey stops the recovery", async () => {
  expect(await run("prepare", "block", sandbox.path("live"))).toMatchObject({ code: 1 });
  expect(sandbox.read("live/data/.row")).toBe("1");
});
