import * as fs from "node:fs";
import * as path from "node:path";
import { build } from "esbuild";
import { TASK_PROGRAMS } from "../../../mesos/task/container-command";

const STAND_INS = path.join(__dirname, "..");

/** A stand-in: a program bundled into one file, and the files it reads beside it. */
export interface Program {
  readonly name: string;
  /** Its main file, relative to the folder of the stand-ins. */
  readonly entry: string;
  readonly files?: readonly string[];
}

export const MESOS_PROGRAMS: readonly Program[] = [
  { name: "mesos-master", entry: "mesos/master/main.ts" },
  { name: "mesos-agent", entry: "mesos/agent/main.ts" },
  {
    name: "mesos-executor",
    entry: "mesos/executor/main.ts",
    files: TASK_PROGRAMS.map((file) => `../../mesos/task/${file}`),
  },
  { name: "mesos-execute", entry: "mesos/execute/main.ts" },
];

/** The router of Weave, which installs the CNI plugin. */
export const WEAVE_ROUTER: Program = {
  name: "weaver",
  entry: "weave/router/main.ts",
  files: ["weave/plugin/weave-net"],
};

export const MESOS_DNS: Program = { name: "mesos-dns", entry: "mesos-dns/main.ts" };

/** Bundles a program to one executable file in a directory, with the files it reads beside it. */
export async function bundle({ name, entry, files = [] }: Program, directory: string): Promise<void> {
  fs.mkdirSync(directory, { recursive: true });
  const outfile = path.join(directory, name);
  await build({
    entryPoints: [path.join(STAND_INS, entry)],
    outfile,
    bundle: true,
    platform: "node",
    target: "node26",
    banner: { js: "#!/usr/bin/node" },
    logLevel: "error",
  });
  fs.chmodSync(outfile, 0o755);
  for (const file of files) {
    const target = path.join(directory, path.basename(file));
    fs.copyFileSync(path.join(STAND_INS, file), target);
    fs.chmodSync(target, fs.statSync(path.join(STAND_INS, file)).mode);
  }
}
