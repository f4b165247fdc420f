import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { withChecks } from "../../../cli/guide/old-bash";
import type { Step } from "../../../cli/guide/parse-guide";
import { StepShell } from "../../../cli/guide/step-shell";
import { findProgram } from "../../../client/terminal/find-program";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

/** Like bash 3.2, it exits with 0 after an unset variable or a syntax error. To try a real one, put it first on `PATH`. */
const OLD_BASH = `#!/bin/sh
errors=$(mktemp)
${findProgram("bash")} "$@" 2>"$errors"
status=$?
if grep -qE 'unbound variable|syntax error' "$errors"; then status=0; fi
rm "$errors"
exit $status
`;

const { directory, remove } = temporaryDirectory();
afterAll(remove);
beforeAll(() => {
  mkdirSync(join(directory, "bin"));
  writeFileSync(join(directory, "bin/bash"), OLD_BASH, { mode: 0o755 });
});

async function codesOf(...steps: string[]): Promise<number[]> {
  const env = { PATH: `${directory}/bin:${process.env.PATH}` };
  const shell = new StepShell({
    file: "guide.md",
    env,
    directory,
    stepTimeoutSec: 600,
    write: () => undefined,
  });
  const codes: number[] = [];
  for (const commands of steps) codes.push((await shell.run({ commands: `\n${commands}` } as Step)).code);
  return codes;
}

describe("a step in an old bash", () => {
  it.each([
    "echo $unset",
    "if then",
    "trap 'echo bye' EXIT; echo $unset",
    "(exit 0); echo $unset",
    "[[ a == b ]]\ntrue",
    "[[ 1 = 1 ]] && [[ 1 = 2 ]]\necho after",
    "[[ 1 = 2 ]]; echo after",
    "for i in 1; do [[ 1 = 2 ]]; done\necho after",
    "is() { [[ 1 = 2 ]]; true; }; is",
    "case a in a) [[ 1 = 2 ]] ;; esac; true",
    "false ||\n  ((1 > (2))); true",
    "(\n  [[ 1 = 2 ]] # why\n  true\n)\ntrue",
    "((1 > 2))\ntrue",
    "(cd / && false)\ntrue",
    "x=$(false; echo late)",
  ])("fails with %j", async (commands) => {
    expect(await codesOf(commands)).toEqual([1]);
  });

  it.each([
    ["true", 0],
    ["exit 0", 0],
    ["exit 4", 4],
    ["false || exit", 1],
    ["trap 'echo bye' EXIT; exit", 0],
    ["is() {\n  [[ a == b ]]\n}\nis || true", 0],
    ["x=$(false || echo other)", 0],
    ["[[ 1 = 2 ]] && [[ 1 = 2 ]]; true", 0],
    ["if true && [[ 1 = 2 ]]; then false; fi; while true && ((0)); do false; done", 0],
    ["! { [[ 1 = 2 ]]; }; { [[ 1 = 2 ]]; } || true", 0],
    ["true && [[ ab =~ a(.) ]]; test ${BASH_REMATCH[1]} = b", 0],
    ["if x=$(true; [[ 1 = 2 ]]; echo late); then true; fi; test $x = late", 0],
    ["(set +e; [[ 1 = 2 ]]; true); true", 0],
    ["is() { [[ 1 = 2 ]]; true; }; x=$(is && echo yes); test $x = yes", 0],
    ["is() { [[ 1 = 1 ]]; }; export -f is; $BASH -c is", 0],
  ])("keeps the exit code of %j", async (commands, code) => {
    expect(await codesOf(commands)).toEqual([code]);
  });

  it("passes on its variables, also if it fails", async () => {
    expect(await codesOf("a=1; exit 0", "b=2; echo $unset", "test $a$b = 12")).toEqual([0, 1, 0]);
  });
});

describe("withChecks", () => {
  it.each(['[[ $a == "it\'s" ]]', "((a > 1))", "(cd a && make)"])("adds a check to %j", (line) => {
    expect(withChecks(`# don't\n${line} # why\n${line}`)).toBe(
      `# don't\n{ ${line}; __guide_return $?; } # why\n{ ${line}; __guide_return $?; }`,
    );
  });

  it.each([
    "[[ a ]] && @\nb",
    "@; b",
    "for i in 1; do @; done",
    "a ||\n  @",
    "f() { @; }",
    "case a in a) @ ;; esac",
  ])("finds the test in %j", (commands) => {
    expect(withChecks(commands.replace("@", "[[ c ]]"))).toBe(
      commands.replace("@", "{ [[ c ]]; __guide_return $?; }"),
    );
  });

  it.each([
    "[[ a ]] && b",
    "echo do [[ a ]]; echo \\; b",
    "[[ a &&\n  (b = c)\n]] || d",
    "for ((i = 0; (i < 2); i++)); do a; done",
    "a=(\n[[ b ]]\n)",
    'echo "$(echo "a; [[ b ]]; c")"',
    "echo $'it\\'s; [[ a ]]; b' ${c:-; [[ d ]]; }",
    "cat <<A <<'THE END'\nA\n[[ a ]]\nTHE END",
    "case $a in\n(b | c)\n  d ;;\n# why\n(e | f) ;;\nesac",
    "a \\\n  (b c)",
    "cat <<'END'\n[[ a ]]\nEND",
    "jq '\n(.a | .b)\n'",
    'echo "\n(a \\" b)\n"',
    "case $a in\n(b)\n  c ;;\nesac",
  ])("leaves %j alone", (commands) => {
    expect(withChecks(commands)).toBe(commands);
  });
});
