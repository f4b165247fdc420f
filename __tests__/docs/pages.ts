import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const REPOSITORY = join(__dirname, "../..");

/** A fenced code block. */
export interface Block {
  readonly language: string;
  readonly code: string;
  /** Number of its first line. */
  readonly line: number;
}

/** A Markdown page of the repository. */
export interface Page {
  /** Path from the root of the repository. */
  readonly path: string;
  /** Its text without code blocks. */
  readonly prose: string;
  readonly blocks: readonly Block[];
}

/** All committed Markdown pages. */
export function pages(): readonly Page[] {
  const list = execFileSync("git", ["ls-files", "--", "*.md"], { cwd: REPOSITORY, encoding: "utf8" });
  return list
    .trim()
    .split("\n")
    .map((path) => readPage(path));
}

/** @param root the folder of a checkout */
export function readPage(path: string, root = REPOSITORY): Page {
  const prose: string[] = [];
  const blocks: { language: string; lines: string[]; line: number }[] = [];
  let fence: string | undefined;
  for (const [index, line] of readFileSync(join(root, path), "utf8").split("\n").entries()) {
    const [, mark, language = ""] = /^\s*(`{3,})\s*(\S*)/.exec(line) ?? [];
    if (fence === undefined && mark !== undefined) {
      fence = mark;
      blocks.push({ language, lines: [], line: index + 2 });
    } else if (fence !== undefined && line.trim() === fence) fence = undefined;
    else if (fence === undefined) prose.push(line);
    else blocks.at(-1)?.lines.push(line);
  }
  return {
    path,
    prose: prose.join("\n"),
    blocks: blocks.map(({ language, lines, line }) => ({ language, line, code: lines.join("\n") })),
  };
}

/** The anchors that GitHub gives a page's headings, and those written as HTML. */
export function anchors({ prose }: Page): ReadonlySet<string> {
  const tags = (prose.match(/<a [^>]*>/g) ?? []).join("");
  const found = new Set([...tags.matchAll(/\b(?:id|name)="([^"]+)"/g)].map(([, id = ""]) => id));
  for (const [, heading = ""] of prose.matchAll(/^#{1,6} +(.+?) *#*$/gm)) {
    const text = heading.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").toLowerCase();
    const slug = text.replace(/[^\p{L}\p{N}\p{M} _-]/gu, "").replaceAll(" ", "-");
    let anchor = slug;
    for (let count = 1; found.has(anchor); count++) anchor = `${slug}-${count}`;
    found.add(anchor);
  }
  return found;
}
