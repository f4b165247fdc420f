/** Measures or deletes data on this agent, as root. */
import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { liesIn } from "../../../../lib/contracts/upload-format";
import { closing } from "../../../runtime/system/descriptors";
import { lock } from "../../uploads/system/upload-store";
import type { Measured, Request, Stored } from "../messages";
import { type Places, survey } from "./survey";

export function respond(places: Places, request: Request): Measured[] {
  if (request.remove === undefined) return measured(survey(places, request));
  remove(places, request, request.remove);
  return [];
}

/** du counts a file only once, so the parts of volumes need a run of their own. */
function measured(all: readonly Stored[]): Measured[] {
  const sizes = new Map([...sizesOf(all.filter(isPart)), ...sizesOf(all.filter((one) => !isPart(one)))]);
  return all.map((one) => ({ ...one, bytes: sizes.get(one.path) ?? 0 }));
}

function isPart({ path, home }: Stored): boolean {
  return path !== home && liesIn(path, home);
}

/** du fails if a task deletes a file meanwhile, and still prints the sizes. */
function sizesOf(all: readonly Stored[]): [path: string, bytes: number][] {
  const spelled = ({ kind, path }: Stored) => (kind === "volume" ? `${path}/` : path);
  const { stdout, stderr, signal, error } = spawnSync(
    "du",
    ["--summarize", "--block-size=1", "--null", "--files0-from=-"],
    {
      input: all.map((one) => `${spelled(one)}\0`).join(""),
      encoding: "utf8",
      maxBuffer: Infinity,
      env: { PATH: process.env.PATH, LC_ALL: "C" },
    },
  );
  if (error !== undefined) throw error;
  const problem =
    signal ?? stderr.split("\n").find((line) => !/^$|: (No such file or|Not a) directory$/.test(line));
  if (problem !== undefined) throw new Error(`cannot measure the data: ${problem}`);
  return [...stdout.matchAll(/(\d+)\t([^\0]*?)\/?\0/g)].map(([, bytes, path = ""]) => [path, Number(bytes)]);
}

/** It renames the data first, so that an interruption leaves no task half a database. */
function remove(places: Places, request: Request, wanted: Stored): void {
  const { name, path, home } = wanted;
  const trash = `${home}${isPart(wanted) ? "/" : "."}deleting-${randomBytes(6).toString("hex")}`;
  // Backups, fills and uploads take this lock too.
  closing(lock(isPart(wanted) ? home : path), () => {
    const found = survey(places, request).find((one) => one.path === path);
    if (!isDeepStrictEqual(found, wanted) || wanted.isMounted || wanted.kind === "volume")
      throw new Error(`${name} has changed or is in use now, so it was not deleted`);
    fs.renameSync(path, trash);
    execFileSync("sync", ["--file-system", posix.dirname(trash)]);
  });
  execFileSync("rm", ["--recursive", "--force", "--one-file-system", trash]);
}
