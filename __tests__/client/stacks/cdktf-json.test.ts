import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readCdktfJson } from "../../../client/stacks/cdktf-json";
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
