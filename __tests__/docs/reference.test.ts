import { readFileSync } from "node:fs";
import { join } from "node:path";
import { COMMANDS } from "../../cli/commands";
import { REPOSITORY } from "./pages";

const page = (name: string) => readFileSync(join(REPOSITORY, "docs/reference", name), "utf8");

it("commands.md lists every command in the group and the order of help --all", () => {
  const tables = page("commands.md").matchAll(/^\| ([\w ]+) \| \|\n((?:\|.*\n)+)/gm);
  const listed = [...tables].flatMap(([, group, rows = ""]) =>
    [...rows.matchAll(/^\| \[?`([\w-]+)`/gm)].map(([, name]) => ({ group, name })),
  );

  expect(listed).toEqual(COMMANDS.map(({ group, name }) => ({ group, name })));
});
