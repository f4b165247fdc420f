import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseGuide } from "../../cli/guide/parse-guide";
import { readText } from "../../lib/contracts/text-file";
import { SAVED_TEXTS } from "../support/saved-texts";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
const file = join(directory, "text");

afterAll(remove);

const GUIDE = [
  "<!-- deploy-doc require-env MY_KEY -->",
  "<!-- deploy-doc-start run-tests -->",
  '    echo "é"',
  "<!-- deploy-doc-end -->",
  "",
].join("\r\n");

test.each(Object.entries(SAVED_TEXTS))("a guide in %s keeps its first line", (_encoding, save) => {
  writeFileSync(file, save(GUIDE));

  const { requiredVariables, steps } = parseGuide(readText(file));

  expect(requiredVariables).toEqual(["MY_KEY"]);
  expect(steps.map(({ commands }) => commands.trim())).toEqual(['echo "é"']);
});

test.each([
  ["Latin-1", Buffer.from("é", "latin1")],
  ["UTF-16 without a mark", Buffer.from("plan", "utf16le")],
])("a text in %s is refused", (_encoding, bytes) => {
  writeFileSync(file, bytes);

  expect(() => readText(file)).toThrow(
    "the text must be UTF-8, got another encoding; save it again as UTF-8",
  );
});
