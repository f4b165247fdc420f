import { dirname } from "node:path";
import { fromConda } from "../../support/conda";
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

/** The images that the Compose files name. PostgreSQL 15 is Debian's, and 17 comes from conda-forge. */
export function composeImages(): BuiltImage[] {
  const [postgres, ...others] = ["postgres", "redis", "nginx"].map(
    (name) => APP_IMAGES.find((image) => taskNameOf(image) === name) as BuiltImage,
  ) as [BuiltImage, ...BuiltImage[]];
  const programs = dirname(fromConda("postgresql-17.10", "postgresql==17.10", "postgres"));
  const Env = [
    `PATH=${programs}:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
    "PGDATA=/var/lib/postgresql/data",
  ];
  return [
    NOTES,
    ...others,
    { ...postgres, image: "postgres:15" },
    {
      ...postgres,
      image: "postgres:17",
      hostFolders: ["bin", "lib", "share"].map((name) => `${dirname(programs)}/${name}`),
      settings: { ...postgres.settings, Env },
    },
  ];
}

/** An image's full name on Docker Hub, which the lab simulates. */
export function hubName({ image }: BuiltImage): string {
  return `docker.io/${image.includes("/") ? "" : "library/"}${image}`;
}
