import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { candidates } from "../../../cli/commands/completion/candidates";
import { onTerminal } from "../../support/on-terminal";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const PROGRAM = join(__dirname, "../../../tools/bin/cdktf-mesos.js");
const TASKS = [
  { name: "blog-web", application: "blog" },
  { name: "blog-db", volumes: [{ name: "blog-data" }] },
];

const { directory, remove } = temporaryDirectory();
afterAll(remove);

beforeAll(() => {
  for (const folder of ["node_modules/.bin", "cdktf.out/stacks/site", "bin"])
    mkdirSync(join(directory, folder), { recursive: true });
  symlinkSync(PROGRAM, join(directory, "node_modules/.bin/cdktf-mesos"));
  writeFileSync(
    join(directory, "cdktf.out/manifest.json"),
    JSON.stringify({ stacks: { site: { name: "site" } } }),
  );
  writeFileSync(
    join(directory, "cdktf.out/stacks/site/cdk.tf.json"),
    JSON.stringify({ "//": { mesos: { "site/Cluster": { tasks: TASKS } } } }),
  );
  // shows the line as it was completed
  writeFileSync(join(directory, "bin/npx"), '#!/bin/sh\necho "ran: $*."\n', { mode: 0o755 });
});

describe("completion", () => {
  it.each([
    ["res", ["restart", "restore"]],
    ["--stack site resta", ["restart"]],
    ["logs ", ["blog", "blog-web", "blog-db"]],
    ["deploy ", ["site", "blog", "blog-web", "blog-db"]],
    ["exec ", ["blog-web", "blog-db"]],
    ["logs --tail 5 db w", ["web"]],
    ["logs --tail ", []],
    ["help --", ["--all"]],
    ["logs --s", ["--since", "--stack"]],
    ["status --stack ", ["site"]],
    ["destroy ", ["site"]],
    ["backup ", ["blog-data"]],
    ["ps --format ", ["table", "json"]],
    ["exec web -- ", []],
    ["unknown ", []],
  ])("of %j offers %j", (line, words) => expect(candidates(line.split(" "), directory)).toEqual(words));

  it.each([
    ["bash", "--norc"],
    ["zsh", "-f"],
    ["fish", "--no-config"],
  ])("works with Tab in %s, with and without npx", async (shell, option) => {
    writeFileSync(join(directory, "script"), execFileSync(PROGRAM, ["completion", shell]));
    const path = (process.env.PATH ?? "").split(":").filter((folder) => !folder.includes("node_modules"));
    const env = { HOME: directory, TERM: "xterm", PATH: [join(directory, "bin"), ...path].join(":") };
    const child = spawn(...onTerminal(shell, option, "-i"), { cwd: directory, env });
    const lines = ["npx cdktf-mesos resta\t", "cdktf-mesos logs blog-w\t", "exit"];
    let screen = "";
    let typed = 0;
    const ran = () => screen.match(/(?<=ran: ).*(?=\.)/g) ?? [];
    child.stdin.write("source ./script; npx ready\n");
    for await (const chunk of child.stdout) {
      screen += chunk;
      if (ran().length > typed) child.stdin.write(`${lines[typed++]}\n`);
    }

    expect(ran()).toEqual(["ready", "cdktf-mesos restart", "--no -- cdktf-mesos logs blog-web"]);
  });
});
