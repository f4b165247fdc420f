import { timedLine } from "../../client/terminal/timed-line";

/** Longest silence during a step, in milliseconds. */
const SILENCE_MS = 15_000;

/** Runs work that announces its steps, each with a text like "installing packages". A step that takes long is announced again. */
export async function inSteps<T>(
  print: (line: string) => void,
  work: (step: (text: string) => void) => Promise<T>,
): Promise<T> {
  const announce = (text: string) => print(timedLine(process.uptime(), text));
  let reminder: NodeJS.Timeout | undefined;
  try {
    return await work((text) => {
      clearInterval(reminder);
      announce(text);
      reminder = setInterval(() => announce(`still ${text}`), SILENCE_MS);
    });
  } finally {
    clearInterval(reminder);
  }
}
