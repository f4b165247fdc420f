import * as fs from "node:fs";
import * as path from "node:path";
import type { SimulatedProject } from "../../simulation/project/simulated-project";

/** Changes keys of `context` in the cdktf.json of a project's copy. */
export function changeContext({ project }: Pick<SimulatedProject, "project">, changed: object): void {
  const file = path.join(project, "cdktf.json");
  const config = JSON.parse(fs.readFileSync(file, "utf8")) as { context?: object };
  fs.writeFileSync(file, JSON.stringify({ ...config, context: { ...config.context, ...changed } }));
}

/** Replaces the app in a project's copy by `main.ts` in a folder of the drills. */
export function useProgram({ project }: Pick<SimulatedProject, "project">, folder: string): void {
  fs.writeFileSync(path.join(project, "main.ts"), `import "./__tests__/drills/${folder}/main";\n`);
}
