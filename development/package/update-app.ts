import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readJson } from "../../cli/new-project/json-file";
import { COMMAND_FOLDERS } from "../../cli/new-project/stage";
import { APP } from "./extract-commit";
import { REPOSITORY } from "../repository";

/** Replaces the app in a folder by the one of this work tree. States and the context in cdktf.json are the user's, and stay. */
export function updateApp(directory: string): void {
  const settings = join(directory, "cdktf.json");
  const { context } = readJson<{ context?: object }>(settings);
  for (const entry of [...APP, "machines", ...COMMAND_FOLDERS]) {
    rmSync(join(directory, entry), { recursive: true, force: true });
    cpSync(join(REPOSITORY, entry), join(directory, entry), { recursive: true });
  }
  writeFileSync(settings, JSON.stringify({ ...readJson<object>(settings), context }, undefined, 2));
}
