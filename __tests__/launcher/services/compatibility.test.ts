import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Master, UPLOADS } from "./master";

interface Recording {
  readonly name: string;
  readonly steps: readonly { uploads: Record<string, string>; command: string; args: string[] }[];
  readonly files: Record<string, string>;
}

/** The folder `tasks` after the Bash launcher of c8bdaba4 had run these commands, with jq 1.6. Never update it from today's launcher. */
const RECORDINGS = JSON.parse(
  readFileSync(join(__dirname, "written-by-scripts.json"), "utf8"),
) as Recording[];

test.each(RECORDINGS)("writes the same bytes as the scripts did for $name", async ({ steps, files }) => {
  const master = new Master();
  for (const { uploads, command, args } of steps) {
    for (const [name, text] of Object.entries(uploads)) master.files.put(`${UPLOADS}/${name}`, text);
    const given = args.map((argument) => argument.replace("UPLOADS", UPLOADS));
    expect(await master.command(command, given)).toMatchObject({ code: 0 });
  }

  expect(Object.fromEntries(master.names().map((name) => [name, master.read(name)]))).toEqual(files);
});
