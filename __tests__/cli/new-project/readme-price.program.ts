import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { readPage } from "../../../development/package/project";
import { REPOSITORY } from "../../../development/repository";
import { writeProject } from "../../compose/projects";
import { writeReadmeBlog } from "./support";

it("the README's blog costs at most $30 a month, and the manual, new and the cost report agree", async () => {
  const cwd = writeProject({});
  const { notes, addresses } = await writeReadmeBlog("Or on AWS", cwd);

  const args = [join(REPOSITORY, "tools/bin/cdktf-mesos.js"), "synth"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" });

  const report = /\]: \$[\d.]+ an hour and \$(\d+) a month in eu-west-1/;
  expect([status, stdout + stderr]).toEqual([0, expect.stringMatching(report)]);
  const dollars = Number(report.exec(stdout + stderr)?.[1]);
  expect(dollars).toBeLessThanOrEqual(30);
  expect(notes.join("\n")).toContain(`It costs $${dollars} a month`);
  expect(readPage("docs/start/1-one-server.md")).toContain(`This blog costs [$${dollars} a month]`);
  expect(addresses).toEqual(["198.51.100.4/32"]);
});
