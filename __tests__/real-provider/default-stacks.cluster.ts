import { join } from "node:path";

import { REQUIRED_VERSION } from "../../development/real-provider/installed";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { stageProject } from "../../simulation/project/staged-project";
import { rehearse } from "../../simulation/rehearsal/rehearse";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { useInstalledProvider } from "./terraform-environment";

const REPOSITORY = join(__dirname, "../..");

describe("the demo shop with its default settings, and the real provider", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it("deploys both stacks, runs every service, and leaves nothing after a destroy", async () => {
    const source = join(directory, "app");
    stageProject(REPOSITORY, source);
    useInstalledProvider(directory, REQUIRED_VERSION);
    const print = (line: string) => void process.stderr.write(`${line}\n`);

    const report = await rehearse({ source, realProvider: true, print });

    expect(report).toMatchObject({ success: true, stillInState: [], inNoState: [], leftovers: [] });
    expect(report.machines).toHaveLength(4);
    // routes take the place of edge-router
    const expected = SOCK_SHOP_SERVICES.map(({ name }) => name).filter((name) => name !== "edge-router");
    expect(report.services.map(({ service }) => service).sort()).toEqual(
      expected.map((name) => `${name}-1`).sort(),
    );
  });
});
