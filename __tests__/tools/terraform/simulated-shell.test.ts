import { requireSimulatedShell, SIMULATED_VARIABLE } from "../../../tools/terraform/aws-environment";

it.each([".rehearsal", ".lab"])(
  "commands refuse the copy of a project in %s, unless the shell has its environment",
  (folder) => {
    const run = `/my notes/${folder}/run-7-1-a`;

    expect(() => requireSimulatedShell(`${run}/project`, {})).toThrow(
      `first run: source '${run}/environment.sh'`,
    );
    expect(() => requireSimulatedShell(`${run}/project`, { [SIMULATED_VARIABLE]: "true" })).not.toThrow();
    expect(() => requireSimulatedShell("/my notes/project", {})).not.toThrow();
  },
);
