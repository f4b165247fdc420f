/** The user docs of the release whose programs must keep working. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Block, type Page, readPage } from "../docs/pages";

/** The paths of a release that hold its user docs. */
export const MANUAL = ["README.md", "docs", "examples"];

/** A code block, with its place like `docs/jobs.md:6`. */
export interface Snippet extends Block {
  readonly place: string;
}

/** The pages for users in a checkout. */
export function manualIn(checkout: string): Page[] {
  const below = (folder: string) =>
    readdirSync(join(checkout, folder), { recursive: true, encoding: "utf8" }).map((path) =>
      join(folder, path),
    );
  return ["README.md", ...below("docs"), ...below("examples")]
    .filter((path) => path.endsWith(".md") && !/^docs\/(?:contributing|decisions)\//.test(path))
    .sort()
    .map((path) => readPage(path, checkout));
}

/** The blocks in some languages. */
export function snippetsOf(pages: readonly Page[], ...languages: string[]): Snippet[] {
  return pages.flatMap(({ path, blocks }) =>
    blocks
      .filter(({ language }) => languages.includes(language))
      .map((block) => ({ ...block, place: `${path}:${block.line}` })),
  );
}

/** All text of some pages, with their blocks. */
export function textOf(pages: readonly Page[]): string {
  return pages.flatMap(({ prose, blocks }) => [prose, ...blocks.map(({ code }) => code)]).join("\n");
}
