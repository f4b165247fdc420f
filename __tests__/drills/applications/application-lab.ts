import { installPackages } from "../../../simulation/lab/host";
import { isOnPath } from "../../../client/terminal/find-program";
import type { LabOptions } from "../../../simulation/lab/run-lab";
import type { RunOptions } from "../harness";
import { buildImages } from "./images/build-images";
import { DOKUWIKI } from "./sites/dokuwiki";
import { PYPISERVER } from "./sites/pypiserver";
import { RADICALE } from "./sites/radicale";
import { TIDDLYWIKI } from "./sites/tiddlywiki";
import { WAGTAIL } from "./sites/wagtail";
import { WORDPRESS } from "./sites/wordpress";

/** A cluster that runs only some of them builds all their images too, so that the cache needs one entry. */
export const APPLICATIONS = [WORDPRESS, WAGTAIL, DOKUWIKI, RADICALE, TIDDLYWIKI, PYPISERVER];

/** Builds the images for a lab, and installs restic for backups. */
export async function prepareApplications({ print }: RunOptions): Promise<Partial<LabOptions>> {
  installPackages(isOnPath("restic") ? [] : ["restic"], print);
  return { images: [(await buildImages(APPLICATIONS, print)).layout] };
}
