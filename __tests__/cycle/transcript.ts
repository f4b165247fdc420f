import { readFileSync, writeFileSync } from "node:fs";

import { withResults } from "../../development/results/results-page";

/** The parts of a transcript that differ between runs. */
const CHANGING: readonly (readonly [what: RegExp, sign: string])[] = [
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(-\w+)?/g, "ID"],
  [/\b\d+(\.\d+){3}\b/g, "ADDRESS"],
  [/\bagent-\d+\b/g, "AGENT"],
  [/-\d{14}\b/g, "-TIME"],
  [/operator:[^"]+/g, "operator:PASSWORD"],
  [/\b\d+% of [\d.]+ [MGT]iB/g, "USAGE"],
  // how much a load test does in its time
  [/(^\d+ s: \d+ answers?, 0 failed\n)+/gm, "PROGRESS\n"],
  [/<?\b\d+ ms\b/g, "TIME"],
  [/^\d+(?= (requests in|failed:) )/gm, "MANY"],
  [/(?<= requests in )\d+ s\b/g, "TIME"],
  [/, [1-9]\d* failed$/gm, ", MANY failed"],
  [/ of \d+ requests /g, " of MANY requests "],
  [/ +/g, " "],
];

/** The progress of a wait, which depends on when it polls. */
const ON_THE_WAY = /^ {2}\S+-\d+: .*\n/gm;

/** As the docs show it: public addresses of a rehearsal are loopback, ids are long, and no password is shown. */
export function plainTranscript(said: string): string {
  const addresses = [...new Set(said.match(/\b127(\.\d+){3}\b/g))];
  return said
    .replace(ON_THE_WAY, "")
    .replace(/\b127(\.\d+){3}\b/g, (address) => `203.0.113.${addresses.indexOf(address) + 11}`)
    .replace(/operator:[^"]+/g, "operator:…");
}

/** A transcript without what is another in every run. */
export function shapeOf(transcript: string): string {
  return CHANGING.reduce((text, [what, sign]) => text.replace(what, sign), transcript);
}

/** Holds what was seen against what a page shows of it, or with UPDATE_GOLDEN writes it there; some of it changes each time. */
export function expectInDocs(page: string, part: string, command: string, said: string): void {
  const transcript = `$ npx sock-shop ${command}\n${plainTranscript(said)}`;
  if (process.env.UPDATE_GOLDEN === "1") {
    writeFileSync(page, withResults(readFileSync(page, "utf8"), part, `\`\`\`\n${transcript}\`\`\``));
  }
  const shown = readFileSync(page, "utf8")
    .split(`<!-- ${part} -->\n\n\`\`\`\n`)[1]
    ?.split(`\`\`\`\n\n<!-- end of ${part} -->`)[0];
  expect(shapeOf(shown ?? "")).toBe(shapeOf(transcript));
}
