import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import * as cdktf from "cdktf";

import { SockShop } from "../../../../lib";
import { drawStacks, mermaidChart, readStacks } from "../../../../cli/inspect/draw";
import { appStacks } from "../../../support/app";
import { testCluster, testNetwork, testStack } from "../../../support/stacks";
import { chartOf } from "./chart";

const REPOSITORY = join(__dirname, "../../../..");

const BETWEEN_MARKS = /(?<=<!-- drawing-start -->\n)[\s\S]*(?=<!-- drawing-end -->)/;

/** The `App` of the examples. */
const App = jest.fn();

/** Runs the program of an example, and draws its stacks. */
function chartOfExample(example: string): string {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-draw-"));
  App.mockImplementation(() => new cdktf.App({ outdir: folder }));
  try {
    jest.doMock("cdktf", () => ({ ...cdktf, App }));
    jest.doMock("cdktf-mesos", () => jest.requireActual("../../../../lib"), { virtual: true });
    jest.requireActual(join(REPOSITORY, "examples", example, "main.ts"));
    // The manifest has the warnings of the synth.
    expect(readFileSync(join(folder, "manifest.json"), "utf8")).not.toMatch(
      /has the host name of|are not isolated/,
    );
    return mermaidChart(drawStacks(readStacks(folder, [])));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The same stack as that of the example in Python. */
function chartOfPython(): string {
  const stack = testStack();
  const network = testNetwork(stack, { networkName: "payments" });
  const cluster = testCluster(stack, {
    clusterName: "payments",
    network,
    router: { cidrs: ["0.0.0.0/0"] },
  });
  new SockShop(stack, "SockShop", { cluster });
  return chartOf(stack);
}

const EXAMPLES = [
  "compose",
  "existing-cluster",
  "existing-vpc",
  "hetzner",
  "minimal",
  "own-application",
  "own-hosts",
  "private-masters",
  "two-stacks",
].map((example): [string, () => string] => [`examples/${example}/README.md`, () => chartOfExample(example)]);

describe("a page has the current diagram of its stacks:", () => {
  it.each([
    ["docs/reference/sock-shop.md", () => chartOf(appStacks().mesos)],
    ["examples/python/README.md", chartOfPython],
    ...EXAMPLES,
  ])("%s", (path, chart) => {
    const file = join(REPOSITORY, path);
    const drawing = `\n\`\`\`mermaid\n${chart()}\n\`\`\`\n\n`;
    const text = readFileSync(file, "utf8");
    if (process.env.UPDATE_GOLDEN === "1") {
      writeFileSync(
        file,
        text.replace(BETWEEN_MARKS, () => drawing),
      );
    }

    expect(BETWEEN_MARKS.exec(readFileSync(file, "utf8"))?.[0]).toBe(drawing);
  });
});
