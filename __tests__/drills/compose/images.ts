import { APP_IMAGES, taskNameOf } from "../images/app-images";
import type { BuiltImage } from "../images/image-layout";

/** A web application that keeps notes, with its migration and its worker. */
export const NOTES: BuiltImage = {
  image: "example/notes:1",
  packages: ["postgresql-client-15", "redis-tools", "socat"],
  files: ["notes"],
  settings: {
    User: "app",
    Cmd: ["socat", "TCP-LISTEN:8000,fork,reuseaddr", "EXEC:answer"],
    Env: ["PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin:/bin"],
  },
};

/** The images that the Compose files name. */
export const IMAGES: readonly BuiltImage[] = [
  NOTES,
  ...APP_IMAGES.filter((image) => ["postgres", "redis", "nginx"].includes(taskNameOf(image))),
];

/** An image's full name on Docker Hub, which the lab simulates. */
export function hubName({ image }: BuiltImage): string {
  return `docker.io/${image.includes("/") ? "" : "library/"}${image}`;
}
