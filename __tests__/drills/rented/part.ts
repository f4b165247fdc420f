import { installPackages } from "../../../tools/simulation/lab/host";
import type { LabOptions } from "../../../tools/simulation/lab/run-lab";
import { isOnPath } from "../../../tools/terminal/find-program";
import { buildImages } from "../applications/images/build-images";
import type { Part } from "../part";
import { inOwnLabs } from "../upgrades/part";
import { BLOG_IMAGES, readmeBlog } from "./blog";
import { liveHost } from "./live-host";
import { otherPrograms } from "./other-programs";
import { shopWithCdktf } from "./shop";

/** Single Debian 13 hosts, like those that people rent. */
export const RENTED_SERVERS: Part = inOwnLabs([
  {
    name: "rented-programs",
    title:
      "a host with uutils, sudo-rs, resolvconf and an upgrade under way runs a volume, and is left as it was",
    prepare,
    start: otherPrograms,
  },
  {
    name: "rented-live",
    title: "a deploy fixes the mounts and the list of packages on a host of an earlier release",
    prepare,
    start: liveHost,
  },
  {
    name: "rented-blog",
    title: "with a key in ssh-agent, the README's blog keeps a post through a reboot and a restore",
    prepare: async (options) => {
      const { layout } = await buildImages([{ images: BLOG_IMAGES }], options.print);
      return { ...(await prepare(options)), images: [layout], mesosDisk: true };
    },
    start: readmeBlog,
  },
  {
    name: "rented-shop",
    title: "with a key in ssh-agent, cdktf deploy runs the shop",
    prepare,
    start: shopWithCdktf,
  },
]);

async function prepare({ print }: LabOptions): Promise<Partial<LabOptions>> {
  installPackages(isOnPath("restic") ? [] : ["restic"], print);
  return { system: "debian-13" };
}
