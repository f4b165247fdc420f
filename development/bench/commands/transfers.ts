import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { progress } from "../compose/workspace";
import type { Cost, Site } from "./site";

/** Random data, which neither SSH nor restic can compress. Each set has a volume of its name. */
export const DATA = {
  small: { files: 5000, bytes: 4096, title: "5,000 files of 4 KiB" },
  large: { files: 1, bytes: 2 ** 28, title: "one file of 256 MiB" },
};

/** One of our commands, and a plain program that moves the same files. */
export interface Transfer {
  readonly name: string;
  readonly baseline: string;
  readonly data: string;
  readonly ours: Cost;
  readonly plain: Cost;
}

const FILES_IN_FOLDER = 100;

/** Copies a set of files into its volume, backs that up, restores it, and copies it back. The result must equal the original. */
export async function transfers(site: Site, set: keyof typeof DATA): Promise<Transfer[]> {
  const { files, bytes, title } = DATA[set];
  const folder = site.workspace.folder(set);
  for (let number = 0; number < files; number++) {
    const parent = join(folder, "source", `${Math.floor(number / FILES_IN_FOLDER)}`);
    mkdirSync(parent, { recursive: true });
    writeFileSync(join(parent, `${number}`), randomBytes(bytes));
  }
  const [remote, restic] = [`/var/lib/plain-${set}`, `restic --quiet --repo ${folder}/plain`];
  const found: Transfer[] = [];
  async function compare(name: string, args: string, baseline: string, script: string): Promise<void> {
    const [plain, ours] = [await site.shell(script), await site.run(args)];
    progress(`  ${name}, ${title}: ${ours.seconds.toFixed(2)} s, ${baseline}: ${plain.seconds.toFixed(2)} s`);
    found.push({ name, baseline, data: title, ours, plain });
  }

  await site.shell(`cd ${folder}; mkdir by-tar by-cp; ${site.ssh} sudo mkdir ${remote}`);
  await site.shell(`${restic} init; cp -r ${folder}/plain ${folder}/ours`);
  const tar = "`tar` over SSH";
  await compare(
    "`cp` to a volume",
    `cp ${folder}/source/. ${set}:/`,
    tar,
    `tar -cC ${folder}/source . | ${site.ssh} sudo tar -xC ${remote}`,
  );
  await compare(
    "`backup`",
    `backup ${set} --to ${folder}/ours`,
    "restic",
    `${restic} backup ${folder}/source`,
  );
  await compare(
    "`restore`",
    `restore ${set} --from ${folder}/ours --auto-approve`,
    "restic",
    `${restic} restore latest --target ${folder}/by-restic`,
  );
  await compare(
    "`cp` from a volume",
    `cp ${set}:/. ${folder}/by-cp`,
    tar,
    `${site.ssh} sudo tar -cC ${remote} . | tar -xC ${folder}/by-tar`,
  );
  await site.shell(`cd ${folder}; diff -rq source by-cp; diff -rq source by-tar; rm -r ./*`);
  return found;
}
