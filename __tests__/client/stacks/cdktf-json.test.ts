import { execSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { appCommand, readCdktfJson } from "../../../client/stacks/cdktf-json";
import { SAVED_TEXTS } from "../../support/saved-texts";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
const file = join(directory, "cdktf.json");

afterAll(remove);

test.each(Object.entries(SAVED_TEXTS).slice(1))(
  "a cdktf.json in %s is refused, as cdktf does",
  (_encoding, save) => {
    writeFileSync(file, save("{}"));

    expect(() => readCdktfJson(directory)).toThrow(`${file} must be UTF-8 without a byte-order mark`);
  },
);

test("a cdktf.json that is not JSON is named", () => {
  writeFileSync(file, "{");

  expect(() => readCdktfJson(directory)).toThrow(`${file} must be JSON: `);
});

test("npx tsx becomes the bundled tsx, unless the project has its own", () => {
  writeFileSync(file, JSON.stringify({ app: "npx tsx main.ts" }));
  writeFileSync(join(directory, "main.ts"), "enum Kind { Task }\nconsole.log(Kind[0]);\n");

  const app = appCommand(directory) ?? "";
  expect(app).not.toContain("npx");
  expect(execSync(app, { cwd: directory, encoding: "utf8" })).toBe("Task\n");

  mkdirSync(join(directory, "node_modules/.bin"), { recursive: true });
  writeFileSync(join(directory, "node_modules/.bin/tsx"), "");
  expect(appCommand(directory)).toBe("npx tsx main.ts");
});
