import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempDisposableSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shellWord } from "../../lib/contracts/shell-word";
import { loopOf, type Recording, textOf } from "./animation";

const [COLUMNS, ROWS] = [118, 24];

/** How many times faster an animation is than the command. */
const SPEED = 3;

/** Seconds for which an animation shows the command's last screen. */
const PAUSE = 5;

/** Milliseconds that an animation shows a frame at least, at most, and before it repeats. */
const TIMING = ["--min-frame-duration=300", `--max-frame-duration=${PAUSE * 1000}`, "--loop-delay=300"];

/** The second shell of a rehearsal. */
export interface Shell {
  readonly folder: string;
  /** File with its variables. */
  readonly environment: string;
}

/**
 * Runs a command on a terminal, and answers its questions with yes.
 *
 * @throws Error with its output, if it fails
 */
export async function record(command: string, { folder, environment }: Shell): Promise<Recording> {
  const script = `stty cols ${COLUMNS} rows ${ROWS} && source ${shellWord(environment)} && ${command}`;
  const quietNpm = { npm_config_progress: "false", npm_config_update_notifier: "false" };
  const child = spawn("script", ["--quiet", "--return", "--command", script, "/dev/null"], {
    cwd: folder,
    env: { ...process.env, ...quietNpm, SHELL: "bash", TERM: "xterm", CI: "" },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const start = performance.now();
  const recording: [number, string][] = [[0, `\u001b[32m$\u001b[0m ${command}\r\n`]];
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    recording.push([(performance.now() - start) / 1000, text]);
    // late enough to read the plan in the animation
    if (text.endsWith("(yes/no) ")) setTimeout(() => child.stdin.write("yes\n"), 2000 * SPEED);
  });
  const [code] = (await once(child, "close")) as [number | null];
  if (code !== 0) throw new Error(`${command} ended with ${code}:\n${textOf(recording)}`);
  return recording;
}

/** Saves a recording as an animated SVG, which begins with the first output that matches `opening`. */
export function saveAnimation(recording: Recording, opening: RegExp, file: string): void {
  const faster: Recording = recording.map(([seconds, text]) => [seconds / SPEED, text]);
  withCast(loopOf(faster, { rows: ROWS, opening, pause: PAUSE }), ROWS, (cast) =>
    render(cast, file, ...TIMING),
  );
}

/** Saves all output of a recording as one SVG. */
export function saveStill(recording: Recording, file: string): void {
  const text = textOf(recording);
  withCast([[0, text]], text.split("\n").length, (cast) => {
    const frames = `${cast}.frames`;
    render(cast, frames, "--still-frames");
    copyFileSync(join(frames, readdirSync(frames).sort().at(-1) ?? ""), file);
  });
}

/** Writes a temporary file in the format of https://docs.asciinema.org/manual/asciicast/v2/. */
function withCast(recording: Recording, height: number, use: (cast: string) => void): void {
  using folder = mkdtempDisposableSync(join(tmpdir(), "cdktf-mesos-pictures-"));
  const cast = join(folder.path, "terminal.cast");
  const lines = [{ version: 2, width: COLUMNS, height }, ...recording.map(([at, text]) => [at, "o", text])];
  writeFileSync(cast, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  use(cast);
}

function render(cast: string, output: string, ...options: string[]): void {
  execFileSync("termtosvg", ["render", cast, output, "--template", "window_frame", ...options]);
}
