import { spawnSync } from "node:child_process";

import { shellWord } from "../../lib/contracts/shell-word";
import { inEachLoginShell } from "../support/login-shells";

const TEXTS = [
  ...[
    "/plain/path_1.x",
    "",
    "two words",
    "it's",
    '$HOME `x` "q" \\',
    "\\\\n\\'",
    "*",
    '["127.0.0.0/8"]',
    "#no",
    "~",
  ],
  ...["!x !", "{a,b}", "%h", "=ls", "a=b", "é", "<(x) && y; z | w ^ ?"],
];

describe("shellWord", () => {
  inEachLoginShell("quotes any text", async (_ssh, shell) => {
    const words = TEXTS.map(shellWord).join(" ");

    expect(
      spawnSync(shell, ["-c", `/usr/bin/printf %s@ ${words}`], { encoding: "utf8" }).stdout.split("@"),
    ).toEqual([...TEXTS, ""]);
  });

  it("quotes line breaks too, except for csh", () => {
    expect(spawnSync("bash", ["-c", `printf %s ${shellWord("a\nb")}`]).stdout.toString()).toBe("a\nb");
  });

  it("leaves words unchanged that need no quotes", () => {
    expect(shellWord("/a/b-c.d")).toBe("/a/b-c.d");
  });
});
