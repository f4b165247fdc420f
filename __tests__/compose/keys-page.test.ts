import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FILE } from "../../lib/compose/reading/file-keys";
import type { Level } from "../../lib/compose/reading/findings";
import { SERVICE } from "../../lib/compose/reading/service-keys";
import type { Shape } from "../../lib/compose/reading/shapes";

const PAGE = join(__dirname, "../../docs/reference/compose-keys.md");

const BETWEEN_MARKS = /(?<=<!-- keys-start -->\n)[\s\S]*(?=<!-- keys-end -->)/;

interface Row {
  readonly name: string;
  readonly level?: Level;
  readonly text: string;
}

/** The keys of a shape and of those in it. A key without a text is covered by the row of the one around it. */
function rowsOf(shape: Shape | undefined, prefix: string): Row[] {
  if (shape === undefined || (shape === SERVICE && prefix !== "")) return [];
  const own = Object.entries(shape.keys ?? {}).flatMap(([key, { shape: inner, level, text }]) => [
    ...(text === "" ? [] : [{ name: prefix + key, level, text }]),
    ...rowsOf(inner, `${prefix}${key}.`),
  ]);
  return [...own, ...rowsOf(shape.each, prefix)];
}

function table(title: string, column: string, level: Level | undefined): string {
  const rows = [...rowsOf(SERVICE, ""), ...rowsOf(FILE, "/")].filter((row) => row.level === level);
  const lines = [...new Set(rows.map(({ text }) => text))].map((text) => {
    const names = rows.filter((row) => row.text === text).map(({ name }) => `\`${name}\``);
    return `| ${names.join(", ")} | ${text.replace("is ignored, so ", "")} |`;
  });
  return `\n## ${title}\n\n| key | ${column} |\n|---|---|\n${lines.join("\n")}\n`;
}

it("the manual lists every key and how it is handled", () => {
  const tables = [
    table("Carried out", "becomes", undefined),
    table("No effect", "because", "no effect"),
    table("Ignored, with a warning", "so", "warning"),
    table("Refused", "because", "refused"),
  ];
  const text = `${tables.join("")}\n`;
  if (process.env.UPDATE_GOLDEN === "1")
    writeFileSync(
      PAGE,
      readFileSync(PAGE, "utf8").replace(BETWEEN_MARKS, () => text),
    );

  expect(BETWEEN_MARKS.exec(readFileSync(PAGE, "utf8"))?.[0]).toBe(text);
});
