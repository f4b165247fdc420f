import { existsSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { anchors, pages, REPOSITORY } from "./pages";

const ALL = pages();
const ANCHORS = new Map(ALL.map((page) => [page.path, anchors(page)]));

/** Links of a page to other places in the repository. */
function links(prose: string): string[] {
  const text = prose.replace(/`[^`\n]*`/g, "");
  const targets = [...text.matchAll(/\]\(<?([^)\s>]+)>?(?: "[^"]*")?\)/g)].map(([, target = ""]) => target);
  return targets.filter((target) => !/^[a-z]+:/.test(target));
}

/** Why a link leads nowhere; undefined if it does lead somewhere. */
function problem(path: string, link: string): string | undefined {
  const [file = "", anchor] = link.split("#");
  const target = file === "" ? path : normalize(join(dirname(path), decodeURIComponent(file)));
  if (!existsSync(join(REPOSITORY, target))) return `${link}: there is no ${target}`;
  const known = ANCHORS.get(target);
  if (anchor === undefined || known === undefined || known.has(anchor)) return undefined;
  return `${link}: ${target} has no such heading`;
}

it.each(ALL.map(({ path, prose }) => [path, prose]))(
  "the links of %s have existing targets",
  (path, prose) => {
    expect(links(prose).flatMap((link) => problem(path, link) ?? [])).toEqual([]);
  },
);

it("finds links and headings at all", () => {
  expect(links("[a](b.md#c) [d](https://e) `[f](g)`")).toEqual(["b.md#c"]);
  expect(ALL.flatMap(({ prose }) => links(prose)).length).toBeGreaterThan(50);
  expect([...anchors({ path: "", blocks: [], prose: "# `a` b: c?\n## x\n## x" })]).toEqual([
    "a-b-c",
    "x",
    "x-1",
  ]);
});
