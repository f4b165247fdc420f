import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { refusePasswords } from "../applications/application-stack";

/**
 * Types a line into Bash, and returns its output.
 *
 * @throws Error if it has another exit code, or prints a password
 */
export type Shell = (line: string, wantedCode?: number) => Promise<string>;

/** A user's shell in the lab, in the project's folder. It finds the commands that are installed there. */
export function shellOf(
  project: SimulatedProject,
  print: (line: string) => void,
  env: Readonly<Record<string, string>> = {},
  folder = project.project,
): Shell {
  return async (line, wantedCode = 0) => {
    print(`      $ ${line}`);
    const { code, output } = await project.run(
      "bash",
      ["-c", `PATH=$PWD/node_modules/.bin:$PATH; ${line}`],
      folder,
      {
        env: { CDKTF_MESOS_IMAGE_LOOKUP: "off", ...env },
        onLine: (printed) => print(`        ${printed}`),
      },
    );
    if (code !== wantedCode)
      throw new Error(`${line} must exit with ${wantedCode}, got ${code}: ${output.slice(-3000)}`);
    refusePasswords(`the output of ${line}`, output);
    return output;
  };
}

export const DEPLOY = "cdktf-mesos deploy --auto-approve";
export const DESTROY = "cdktf-mesos destroy --auto-approve";
