/** Follows the `COPY` steps of a Dockerfile, to find out where the files of its folder end up. */
import { readdirSync } from "node:fs";
import { basename, dirname, join, posix } from "node:path";
import { attempt } from "../../contracts/attempt";
import { isWithin, statsOf } from "../../private/file-kind";
import { type Container, type Placement, workdirOf } from "../../private/web-folders";
import { DockerIgnore } from "../../contracts/docker-ignore";
import { type BuildStep, type DockerfileOptions, readDockerfile } from "./dockerfile";
import { instructionsOf, listedWords } from "./dockerfile-syntax";

/** The most stages in a row that copy from each other. A Dockerfile with a circle cannot be built anyway. */
const MOST_STAGES = 4;

/** The container that a build gives, as far as its Dockerfile shows that. `.dockerignore` does not count. */
export function builtContainer(
  folder: string,
  dockerfile: string,
  options: DockerfileOptions,
  depth = 1,
): Container {
  const image = readDockerfile(dockerfile, options)?.base ?? "";
  const base = { env: {}, workdir: workdirOf(image) };
  const { steps = [], command, workdir } = readDockerfile(dockerfile, { ...options, base }) ?? {};
  const ofStage = (target: string) =>
    depth < MOST_STAGES
      ? builtContainer(folder, dockerfile, { ...options, target }, depth + 1).placements
      : [];
  const placements = steps.flatMap(
    ({ sources, partly = sources, destination, from }: BuildStep): Placement[] => {
      if (destination === undefined) return [];
      const target = posix.resolve(destination);
      const placed = (source: string): Placement => ({
        source,
        target:
          destination.endsWith("/") && statsOf(source)?.isFile()
            ? posix.join(target, basename(source))
            : target,
      });
      if (from === undefined) return partly.flatMap((source) => matches(folder, source)).map(placed);
      return ofStage(from.stage).flatMap((inner) =>
        from.paths.flatMap((path) => {
          if (isWithin(path, inner.target))
            return placed(join(inner.source, posix.relative(inner.target, path)));
          return isWithin(inner.target, path)
            ? { ...inner, target: posix.join(target, posix.relative(path, inner.target)) }
            : [];
        }),
      );
    },
  );
  return { image, placements, texts: [dockerfile], command, workdir };
}

/** Lines as in `.dockerignore` that leave out what no stage of a Dockerfile copies. In doubt, they leave out nothing. */
export function copyRules(dockerfile: string): string[] {
  const sources = instructionsOf(dockerfile)
    .filter(({ keyword, flags }) => (keyword === "COPY" || keyword === "ADD") && !flags.has("from"))
    .flatMap((one) => listedWords(one).slice(0, -1))
    .map((word) => posix.resolve("/", word).slice(1));
  const mountsFolder = /--mount=(?!\S*type=(?:cache|secret|ssh|tmpfs))/.test(dockerfile);
  // Without any source, the base image may copy the folder with ONBUILD.
  const isKnown = sources.length > 0 && sources.every((path) => /^[^$"'\\[]+$/.test(path));
  return isKnown && !mountsFolder ? ["*", ...sources.map((path) => `!${path}`)] : [];
}

/** The paths that a source of `COPY` stands for. Unlike in a shell, `*` matches hidden files too. */
function matches(folder: string, source: string): string[] {
  if (!/[*?[]/.test(source)) return [join(folder, source)];
  const parent = join(folder, dirname(source));
  const names = attempt(() => {
    const pattern = new DockerIgnore([basename(source)]);
    return readdirSync(parent).filter((name) => pattern.ignores(name));
  });
  return (names ?? []).map((name) => join(parent, name));
}
