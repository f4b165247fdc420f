import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { writeHostsProject } from "../../../__tests__/simulation/kept-project";
import { stageProject } from "../../../simulation/project/staged-project";
import { REPOSITORY } from "../../repository";

/** Copies the work tree. The copy has packages of its own, because compiled code is cached beside them, and root saves none in another user's clone. */
export function copyProduct(folder: string): string {
  stageProject(REPOSITORY, folder);
  const [cwd, own] = [join(REPOSITORY, "node_modules"), join(folder, "node_modules")];
  fs.unlinkSync(own);
  fs.mkdirSync(own);
  const args = [
    "--archive",
    "--remove-destination",
    ...fs.readdirSync(cwd).filter((name) => name !== ".cache"),
    own,
  ];
  // hard links work only within one file system
  if (spawnSync("cp", ["--link", ...args], { cwd, stdio: "ignore" }).status === 1)
    execFileSync("cp", args, { cwd });
  return folder;
}

/** Writes a new project that uses such a copy. */
export function writeProject(folder: string, product: string): string {
  writeHostsProject(folder);
  const modules = join(folder, "node_modules");
  for (const name of fs.readdirSync(modules)) {
    const [link, target] = name === "cdktf-mesos" ? [`${name}/lib`, "lib"] : [name, `node_modules/${name}`];
    fs.unlinkSync(join(modules, link));
    fs.symlinkSync(join(product, target), join(modules, link));
  }
  return folder;
}
