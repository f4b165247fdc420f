import { basename, join, posix, resolve } from "node:path";
import { readDockerfile } from "../../task/images/dockerfile";
import { instructionsOf } from "../../task/images/dockerfile-syntax";
import { Budget } from "../reading/budget";
import { Unreadable } from "../reading/findings";
import type { Build } from "../reading/model";
import { buildOptions } from "../planning/images";
import { statsOf } from "../../private/file-kind";

/** An image that only adds files to another one. */
export interface ImageWithFiles {
  readonly base?: string;
  /** Paths on this computer and in the image, the last copy first. */
  readonly copies: readonly { readonly source: string; readonly target: string }[];
}

const HARMLESS = ["FROM", "COPY", "ADD", "ARG", "EXPOSE", "VOLUME", "MAINTAINER", "HEALTHCHECK"];

/** The image of a build; none if its Dockerfile may change a proxy's settings in any other way than by copying files. */
export function imageWithFiles(build: Build): ImageWithFiles | undefined {
  const text = build.dockerfile_inline ?? textOf(resolve(build.context, build.dockerfile ?? "Dockerfile"));
  if (!instructionsOf(text).every(({ keyword }) => HARMLESS.includes(keyword))) return undefined;
  const options = buildOptions(build);
  const base = readDockerfile(text, options)?.base;
  // Traefik's image has no WORKDIR, so relative paths lead from its root.
  const known = /(?:^|\/)traefik(?:[:@][^/]*)?$/.test(base ?? "") ? { env: {} } : undefined;
  const steps = readDockerfile(text, { ...options, base: known })?.steps ?? [];
  const copies = [];
  for (const { sources, destination } of steps) {
    if (destination === undefined || sources.length === 0) return undefined;
    // These folders are in the base images, so a file goes into them even without a final slash.
    const isFolder = /\/(?:|conf\.d|vhost\.d|certs|nginx|app)$/.test(destination);
    for (const source of sources.map((one) => join(build.context, one))) {
      const stats = statsOf(source);
      if (stats === undefined) return undefined;
      copies.push({
        source,
        target: posix.resolve(destination, isFolder && stats.isFile() ? basename(source) : ""),
      });
    }
  }
  return { base, copies: copies.reverse() };
}

function textOf(file: string): string {
  try {
    return new Budget().read(file);
  } catch (error) {
    if (error instanceof Unreadable) return "";
    throw error;
  }
}
