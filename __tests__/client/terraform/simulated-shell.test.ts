import { importedCluster, testStack } from "../../support/stacks";
import { requireSimulatedShell, SIMULATED_VARIABLE } from "../../../client/terraform/aws-environment";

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

it("a synth refuses that copy too, because cdktf would deploy it to real hosts", () => {
  const folder = jest.spyOn(process, "cwd").mockReturnValue("/notes/.rehearsal/run-7-1-a/project");
  try {
    expect(() => importedCluster(testStack())).toThrow("first run: source /notes/.rehearsal/run-7-1-a/");
  } finally {
    folder.mockRestore();
  }
});
