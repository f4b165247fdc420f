/** Output of a terminal, with the seconds since the command began. */
export type Recording = readonly (readonly [seconds: number, text: string])[];

const CLEAR = "\u001b[2J\u001b[H";

/** Options for `loopOf`. */
interface Loop {
  /** Height of the terminal. */
  readonly rows: number;
  /** Matches the output with which the loop opens. Viewers that do not animate show only that frame. */
  readonly opening: RegExp;
  /** How long the command's last screen stays, in seconds. */
  readonly pause: number;
}

/**
 * Arranges a recording as a loop without empty frames: it plays from the opening to the end, and then from the first full screen
 * to the opening.
 *
 * @throws Error if no output on a full screen matches the opening
 */
export function loopOf(recording: Recording, { rows, opening, pause }: Loop): Recording {
  const full = firstFullScreen(recording, rows);
  const first = recording.findIndex(([, text], index) => index >= full && opening.test(text));
  if (full < 0 || first < 0)
    throw new Error(`the command must fill the screen and print ${opening}, got:\n${textOf(recording)}`);
  const rest = playFrom(recording, first, 0);
  return [...rest, ...playFrom(recording.slice(0, first + 1), full, (rest.at(-1)?.[0] ?? 0) + pause)];
}

/** All that a recording has printed. */
export function textOf(recording: Recording): string {
  return recording.map(([, text]) => text).join("");
}

/** Draws all output up to an index at once, at the time `start`, and the rest at its own pace. */
function playFrom(recording: Recording, index: number, start: number): Recording {
  const shift = start - (recording[index]?.[0] ?? 0);
  return [
    [start, `${CLEAR}${textOf(recording.slice(0, index + 1))}`],
    ...recording.slice(index + 1).map(([seconds, text]) => [seconds + shift, text] as const),
  ];
}

/** Index of the output after which three quarters of the rows are in use. A block that is redrawn moves the cursor back up. */
function firstFullScreen(recording: Recording, rows: number): number {
  let row = 0;
  return recording.findIndex(([, text]) =>
    [...text.matchAll(/\n|\u001b\[(\d+)A/g)].some(
      ([, up]) => (row += up === undefined ? 1 : -Number(up)) >= rows * 0.75,
    ),
  );
}
