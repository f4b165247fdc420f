/** Finds what a source lacks of its commit, and what it has that a fresh clone would lack. */
import { basename, dirname, join, relative } from "node:path";
import { folderWithGit, workTreeAround } from "../../contracts/git";
import { isWithin } from "../../private/file-kind";
import { realPath } from "../../private/stack-paths";
import type { DeployedSource } from "./deployed-source";
import { type Gap, WorkTree } from "./work-tree";

/** The result for a source. Paths are absolute. */
export interface CheckedSource {
  /** Its real path, and that of the link to it, if it is one. There are none outside git. */
  readonly paths: readonly string[];
  readonly ignored: readonly string[];
  readonly gaps: readonly string[];
}

/** Checks sources, and reads each work tree only once. */
export class SourceCheck {
  private readonly trees = new Map<string, WorkTree>();

  /** @param project its repository may have a source in a submodule */
  constructor(private readonly project: string) {}

  /** A repository that cannot be read is a gap. So it stops a deploy, but not the synth, which `status` and `destroy` need too. */
  public of(source: DeployedSource): CheckedSource {
    const [link, path] = [join(realPath(dirname(source.path)), basename(source.path)), realPath(source.path)];
    const parts = [{ ...source, path }, ...(link === path ? [] : [{ ...source, path: link, files: [""] }])];
    try {
      const checked = parts.map((one) => this.check(one, one.path === path ? path : dirname(link)));
      return {
        paths: checked.flatMap(({ paths }) => paths),
        ignored: checked.flatMap(({ ignored }) => ignored),
        gaps: checked.flatMap(({ gaps }) => gaps),
      };
    } catch (error) {
      return { paths: [path], ignored: [], gaps: [(error as Error).message] };
    }
  }

  /** @param start where the search for its repository begins */
  private check(source: DeployedSource, start: string): CheckedSource {
    const { takes = () => true } = source;
    const uses = (path: string, isFolder: boolean): boolean =>
      isWithin(source.path, path) ||
      (isWithin(path, source.path) && takes(relative(source.path, path), isFolder));
    const outer = folderWithGit(this.project);
    const starts = outer !== undefined && isWithin(source.path, outer) ? [outer, start] : [start];
    const tops = new Set(starts.flatMap((one) => this.treeAround(one) ?? []));
    const [gaps, ignored]: [string[], string[]] = [[], []];
    const files = source.files.map((file) => join(source.path, file));
    // The loop also visits what it adds.
    for (const tree of tops) {
      const { top } = tree;
      const used = [...tree.submodules.keys()].filter((path) => uses(join(top, path), true));
      for (const path of used.filter((one) => tree.isCheckedOut(one)))
        tops.add(this.treeAround(join(top, path)) ?? tree);
      const inner = [...tops].filter((one) => one !== tree && isWithin(one.top, top));
      const own = files
        .filter((file) => isWithin(file, top) && !inner.some((one) => isWithin(file, one.top)))
        .map((file) => relative(top, file));
      const found = [
        ...used.flatMap((path) => tree.gapOf(path) ?? []),
        ...tree.sparse.filter(({ path }) => uses(join(top, path), false)),
        ...tree.standIns(own),
      ];
      gaps.push(...gapTexts(top, found));
      const within = isWithin(source.path, top) ? relative(top, source.path) : "";
      if (!source.isWritable)
        for (const path of new Set(tree.ignored(own, within))) ignored.push(join(top, path));
    }
    return { paths: tops.size === 0 ? [] : [source.path], ignored, gaps };
  }

  private treeAround(path: string): WorkTree | undefined {
    const top = folderWithGit(path);
    if (top !== undefined && !this.trees.has(top) && workTreeAround(top) !== undefined)
      this.trees.set(top, new WorkTree(top));
    return this.trees.get(top ?? "");
  }
}

/** One line for each kind of problem. */
function gapTexts(top: string, gaps: readonly Gap[]): string[] {
  return [...Map.groupBy(gaps, ({ problem }) => problem)].map(([problem, same]) => {
    const [{ path, fix }, ...others] = same as [Gap, ...Gap[]];
    const more =
      others.length === 0 ? "" : `, like ${others.length === 1 ? others[0]?.path : `${others.length} more`}`;
    return `${path} ${problem}${more}; in ${top}, run: ${fix}`;
  });
}

/** The advice for a path that is missing because the checkout is incomplete, if that is the reason. */
export function whyMissing(path: string): string | undefined {
  return new SourceCheck(path).of({ path, files: [] }).gaps[0];
}
