import { spawnSync } from "node:child_process";

/** Libraries that every machine has. */
const BASIC = /^(?:linux-vdso|\/lib64\/ld-linux-x86-64|lib(?:c|m|dl|rt|atomic|pthread|gcc_s|stdc\+\+))\.so\b/;

let isLendable: boolean | undefined;

/**
 * The Node.js of this process, if it can run on machines too, as the official builds can.
 *
 * Otherwise machines install Debian's for the simulators. That takes a quarter of a second of processor time for each start, and every
 * task needs three of them.
 */
export function hostNode(): string | undefined {
  isLendable ??= needsOnlyBasics(process.execPath);
  return isLendable ? process.execPath : undefined;
}

function needsOnlyBasics(program: string): boolean {
  const { status, stdout } = spawnSync("ldd", [program], { encoding: "utf8" });
  return (
    status === 0 &&
    stdout
      .trim()
      .split(/\n\s*/)
      .every((line) => BASIC.test(line))
  );
}
