import { printable } from "../../../client/terminal/text";
import { plainLine } from "../../../machines/launcher/events/changes";
import { oneLine } from "../../../machines/launcher/jobs/runs";

it.each([
  ["colours", "\u001b[1;31ma\u001b[m b"],
  ["systemd's colours", "\u001b[0;1;38:5:185ma b\u001b[0m"],
  ["colours with an empty field", "\u001b[38:2::1:2:3ma \u009b4:3mb"],
  ["links", "\u001b]8;;file://host/a(1)\u001b\\a\u001b]8;;\u001b\\ b"],
  ["a title with spaces", "\u001b]0;me: ~ ü\u0007a b"],
  ["modes and the cursor", "\u001b[?25l\u001b[!p\u001b[2 q\u001b7a\u001b8 \u001b(Bb"],
  ["a query", "a \u001bP+q6E616D65\u001b\\b"],
  ["a colour that is cut off", "a b\u001b[38:5"],
])("the tools and the launcher leave nothing of %s", (_, text) => {
  expect([printable(text), plainLine(text), oneLine(text)]).toEqual(["a b", "a b", "a b"]);
});

it("keeps text that only looks like a colour", () => {
  expect(printable("[38:5:185m] a;b")).toBe("[38:5:185m] a;b");
});
