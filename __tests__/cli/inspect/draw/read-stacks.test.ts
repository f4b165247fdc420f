import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readStacks } from "../../../../cli/inspect/draw";

describe("readStacks", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-stacks-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  const synthesize = (...names: string[]) => {
    const stacks = names.map((name) => [name, { synthesizedStackPath: `${name}.json` }]);
    writeFileSync(join(folder, "manifest.json"), JSON.stringify({ stacks: Object.fromEntries(stacks) }));
    for (const name of names) writeFileSync(join(folder, `${name}.json`), "{}");
  };

  it("reads the stacks that are named, or all", () => {
    synthesize("machines", "services");

    expect(readStacks(folder, ["services"]).map(({ name }) => name)).toEqual(["services"]);
    expect(readStacks(folder, []).map(({ name }) => name)).toEqual(["machines", "services"]);
  });

  it("lists the stacks if there is none with the name", () => {
    synthesize("machines", "services");

    expect(() => readStacks(folder, ["web"])).toThrow(
      new Error(`there is no stack "web" in ${folder}, only machines, services`),
    );
  });

  it("names the fix if nothing is synthesized", () => {
    expect(() => readStacks(folder, [])).toThrow(
      new Error(
        `there are no synthesized stacks in ${folder}; run this command in your project's folder, without --skip-synth`,
      ),
    );
  });

  it("names a file that is incomplete", () => {
    synthesize("machines");
    writeFileSync(join(folder, "machines.json"), '{"resource":');

    expect(() => readStacks(folder, [])).toThrow(
      /machines\.json must be a file from a synth \(.*\); run this command in your project's folder, without --skip-synth$/,
    );
  });
});
