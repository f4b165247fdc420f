import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { decisionOn } from "../../development/real-provider/queried-aws";
import { compareChanges } from "../../development/real-provider/compare-changes";
import { providerProgram } from "../../development/real-provider/installed";
import { RealAws } from "../../development/real-provider/real-aws";
import { SimulatedAws } from "../../development/real-provider/simulated-aws";
import { synthesizedResources } from "../../development/real-provider/synthesized";
import { WRONG_RESOURCES } from "../../development/real-provider/wrong-resources";
import { readStacksAround } from "../../client/stacks/stack-files";

const REPOSITORY = join(__dirname, "../..");

describe("the real provider and the simulated one", () => {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-verdicts-"));
  const simulated = new SimulatedAws();
  let real: RealAws;

  beforeAll(async () => {
    // nothing listens there: a provider that is only asked needs no AWS
    real = await RealAws.start(providerProgram(), "http://127.0.0.1:9");
  });

  afterAll(() => {
    real.close();
    rmSync(folder, { recursive: true });
  });

  it("refuse the same resources", async () => {
    const verdicts = WRONG_RESOURCES.map(async ({ kind, type, fault, config, refused }) => [
      `${type}: ${fault}`,
      refused ? "refused" : "accepted",
      await decisionOn(real, kind, type, config),
    ]);
    const others = (await Promise.all(verdicts)).filter(([, expected, found]) => expected !== found);

    // __tests__/simulation/aws/provider/wrong-resources.test.ts asks the simulated one
    expect(others).toEqual([]);
  });

  it("plan the same for every change of one argument", async () => {
    execFileSync("node", ["--require", "tsx/cjs", "development/real-provider/synthesize.ts", folder], {
      cwd: REPOSITORY,
    });
    const templates = readdirSync(folder).flatMap((program) => {
      const stacks = join(folder, program, "stacks");
      return readdirSync(stacks)
        .slice(0, 1)
        .flatMap((name) => [...readStacksAround(join(stacks, name)).values()]);
    });
    const resources = synthesizedResources(templates, (type) => simulated.block("resource", type));
    const { count, differences } = await compareChanges(real, simulated, resources);

    expect(differences).toEqual([]);
    expect(count).toBeGreaterThan(1000);
  });
});
