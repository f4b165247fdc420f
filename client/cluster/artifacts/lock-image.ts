/** Decides which image of Weave all machines of a cluster get. */
import type { ImageReader } from "./inspector";
import { type Decision, forNewMachines, liveMachinesWarning, noSource, type Subject } from "./lock-package";

/** Keeps the first master's image if it is from one of the routes. Otherwise it takes the first image that the master can download. */
export async function lockImage(subject: Subject, reader: ImageReader): Promise<Decision> {
  const { title, installed } = subject;
  const installedImage = imagesOf(subject).find((image) => installed.source === `image ${image}`);
  if (installedImage !== undefined)
    return lockedImage(subject, installed.identity, installed.pin || installedImage);
  const failures: string[] = [];
  for (const image of imagesOf(subject)) {
    const found = await reader.image(image);
    if ("failure" in found) {
      failures.push(`${image} (${found.failure})`);
      continue;
    }
    const pinned = found.digest && !image.includes("@") ? `${image}@${found.digest}` : image;
    const { entry, lines } = lockedImage(subject, found.identity, pinned);
    const warning = liveMachinesWarning(`${title} by ${installed.source}`);
    return { entry, lines: found.identity === installed.identity ? lines : [...lines, warning] };
  }
  const { entry, lines } = lockedImage(subject, installed.identity);
  return {
    entry,
    lines: failures.length === 0 ? lines : [forNewMachines(noSource(subject.property, failures))],
  };
}

/**
 * The entry for an image with these files. Machines also try the tags of all routes, and take one only if it has the same.
 *
 * @param image its name, with a digest if that is known
 */
export function lockedImage(subject: Subject, identity: string, image?: string): Decision {
  const description = `${subject.title} ${image ?? `by ${subject.installed.source}`}`;
  const images = new Set([...(image ? [image] : []), ...imagesOf(subject)]);
  const routes = [...images].map((one) => ({
    kind: "image" as const,
    image: one,
    sha256: identity,
    identity,
  }));
  return { entry: { identity, description, routes }, lines: [`using ${description}`] };
}

function imagesOf({ routes }: Subject): string[] {
  return routes.flatMap((route) => (route.kind === "image" ? route.image : []));
}
