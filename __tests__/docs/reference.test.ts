import { readFileSync } from "node:fs";
import { join } from "node:path";
import { TASK_DEFAULTS } from "../../lib/mesos/workloads/task-properties/defaults-version";
import { COMMANDS } from "../../tools/commands";
import { REPOSITORY } from "./pages";

const page = (name: string) => readFileSync(join(REPOSITORY, "docs/reference", name), "utf8");

it("commands.md lists every command in the group and the order of --help", () => {
  const tables = page("commands.md").matchAll(/^\| ([\w ]+) \| \|\n((?:\|.*\n)+)/gm);
  const listed = [...tables].flatMap(([, group, rows = ""]) =>
    [...rows.matchAll(/^\| \[`([\w-]+)`\]/gm)].map(([, name]) => ({ group, name })),
  );

  expect(listed).toEqual(COMMANDS.map(({ group, name }) => ({ group, name })));
});

it("defaults.md has a row for every version of the defaults", () => {
  const listed = [...page("defaults.md").matchAll(/^\| `V(\d+)` \|/gm)].map(([, version]) => version);

  expect(listed).toEqual(Object.keys(TASK_DEFAULTS));
});
