import { runNarrated } from "../../../../tools/simulation/project/narrated-run";
import type { SimulatedProject } from "../../../../tools/simulation/project/simulated-project";
import { onInterrupt } from "../../../../tools/terminal/interrupt";

describe("a deploy that fails", () => {
  it("also shows the error of a long plan, before which the CLI stops reading", async () => {
    const project = {
      cdktfCommand: "cdktf",
      stacks: () => ["mesos", "shop"],
      cdktf: () => Promise.resolve({ code: 1, output: "Invoking Terraform CLI failed with exit code 1" }),
      terraform: (stack: string) =>
        Promise.resolve(
          stack === "shop"
            ? { code: 1, output: "Error: it must be true" }
            : { code: 0, output: "No changes" },
        ),
    } as unknown as SimulatedProject;
    const interrupt = onInterrupt();
    const options = { verb: "deploy", stacks: ["mesos", "shop"], print: () => undefined } as const;

    const { narrator } = await runNarrated(project, { ...options, interrupt });
    interrupt.stop();

    expect(narrator.lastLines(9)).toEqual(["Error: it must be true"]);
  });
});

describe("a destroy", () => {
  it.each([
    { stacks: ["mesos"], alone: true },
    // with this option, cdktf would start the first of several stacks again and again
    { stacks: ["mesos", "shop"], alone: false },
  ])("ignores stacks that depend on $stacks: $alone", async ({ stacks, alone }) => {
    const cdktf = jest
      .fn<Promise<{ code: number; output: string }>, [readonly string[]]>()
      .mockResolvedValue({ code: 0, output: "" });
    const project = { cdktfCommand: "cdktf", stacks: () => stacks, cdktf } as unknown as SimulatedProject;
    const interrupt = onInterrupt();

    await runNarrated(project, { verb: "destroy", stacks, print: () => undefined, interrupt });
    interrupt.stop();

    expect(cdktf.mock.calls[0]?.[0].includes("--ignore-missing-stack-dependencies")).toBe(alone);
  });
});
