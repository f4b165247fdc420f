import type { KeptProject } from "../simulation/kept-project";

/**
 * Checks with the real Terraform and SSH that a plan says what then happens. `cli/deploy/edits/edits.program.ts` tries many more edits, with
 * models of both.
 */
export function describePlans(
  kept: () => KeptProject,
  edit: (text: string, replacement: string) => Promise<void>,
): void {
  describe("the plan", () => {
    const TASK = `const place = new (require("cdktf").TerraformVariable)(stack, "place", { default: "<covert>", sensitive: true });
      const held = new (require("@cdktf/provider-null/lib/resource").Resource)(stack, "Held", { triggers: { place: place.stringValue } });
      new MesosTask(stack, "Edited", { cluster, taskName: "edited", image: "edited:1", replicas: 1, cpus: 0.1, memoryMiB: 32,
        startTimeoutSec: 20, environment: { LEVEL: "info", PLACE: held.getStringAttribute("triggers.place") }, routes: [{ port: 80, path: "/edited" }] });`;

    /** The frameworks of the edited service. Each start of a replica has a new one. */
    async function frameworks(): Promise<string[]> {
      const { output } = await kept().shell("npx cdktf-mesos status --json");
      return [...output.matchAll(/"task":"(?:edited|renamed)-\d+-\d+","framework":"([^"]+)"/g)].map(
        ([, id = ""]) => id,
      );
    }

    /** Deploys some edits, and returns the output, and the numbers of replicas that have kept running and that have started. */
    async function deploy(...edits: [string, string][]) {
      const before = await frameworks();
      for (const [text, replacement] of edits) await edit(text, replacement);
      const { code, output } = await kept().shell("npx cdktf-mesos deploy --auto-approve");
      const after = await frameworks();
      const stayed = after.filter((id) => before.includes(id)).length;
      expect(output).not.toMatch(/covert|did not answer|protection from/);
      return { code, output: output.replace(/ +/g, " "), stayed, started: after.length - stayed };
    }

    const says = (text: string, stayed: number, started: number, code = 0) => ({
      code,
      stayed,
      started,
      output: expect.stringContaining(text),
    });

    it("describes the effect on a service that is added, scaled, updated, renamed and removed", async () => {
      expect(await deploy(["app.synth();", `if (true) { ${TASK} }\napp.synth();`])).toEqual(
        says("start edited 1 replica", 0, 1),
      );
      expect(await deploy(["replicas: 1, cpus: 0.1", "replicas: 2, cpus: 0.1"])).toEqual(
        says("scale edited from 1 to 2 replicas; the others keep running", 1, 1),
      );
      // No agent has so many, so this update is undone.
      expect(
        await deploy(["cpus: 0.1, memoryMiB: 32", "cpus: 99, memoryMiB: 32"], ['"info"', '"debug"']),
      ).toEqual(
        says(
          'restart edited cpus from 0.1 to 99, environment.LEVEL from "info" to "debug"; rolling',
          2,
          0,
          1,
        ),
      );
      const update = await deploy(
        ["cpus: 99", "cpus: 0.1"],
        ["edited:1", "edited:2"],
        ['"/edited"', '"/other"'],
      );
      expect(update).toEqual(
        says(
          'restart edited image from edited:1 to edited:2, changes environment.LEVEL to "debug"; rolling',
          0,
          2,
        ),
      );
      expect(update.output).toContain("change edited adds */other, removes */edited\n");
      expect(await deploy(['taskName: "edited"', 'taskName: "renamed"'])).toEqual(
        says("start renamed renamed from edited, 2 replicas; the old one serves meanwhile", 0, 2),
      );
      expect(await deploy(["if (true) { const place", "if (false) { const place"])).toEqual(
        says("Services remove renamed", 0, 0),
      );
    });
  });
}
