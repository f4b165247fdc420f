import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { recentTerraform, requirePrograms } from "../../../simulation/rehearsal/needed-programs";
import { temporaryDirectory } from "./support";

const json = (version: string) =>
  JSON.stringify({ terraform_version: version, platform: "linux_amd64" }, undefined, 2);

describe("requirePrograms", () => {
  const { PATH } = process.env;
  afterEach(() => (process.env.PATH = PATH));

  it("names all missing programs at once", () => {
    process.env.PATH = "";

    expect(requirePrograms).toThrow(/^these programs are missing: bash, curl, .*ssh, .*unshare/);
  });
});

describe("requirePrograms with TERRAFORM_BINARY_NAME", () => {
  afterEach(() => delete process.env.TERRAFORM_BINARY_NAME);

  it("asks that program for its version", () => {
    const { directory, remove } = temporaryDirectory();
    const program = join(directory, "tofu");
    writeFileSync(program, `#!/bin/sh\necho '${json("1.12.6").replace(/\n/g, "")}'\n`);
    chmodSync(program, 0o755);
    process.env.TERRAFORM_BINARY_NAME = program;

    expect(requirePrograms()).toBe("1.12.6");
    remove();
  });

  it("names the variable if there is no such program", () => {
    process.env.TERRAFORM_BINARY_NAME = "no-such-tofu";

    expect(requirePrograms).toThrow(
      'rehearsal: TERRAFORM_BINARY_NAME must name a program, got "no-such-tofu": spawnSync no-such-tofu ENOENT',
    );
  });
});

describe("recentTerraform", () => {
  test.each(["1.10.0", "1.11.4", "2.0.0-alpha1"])("accepts %s", (version) => {
    expect(recentTerraform(json(version))).toBe(version);
  });

  test.each(["1.9.8", "0.15.0"])("fails for %s", (version) => {
    expect(() => recentTerraform(json(version))).toThrow(
      new Error(
        `rehearsal: terraform must be 1.10 or newer, got "${version}"; ` +
          "install it from https://developer.hashicorp.com/terraform/install",
      ),
    );
  });

  it("fails for a program that is not Terraform", () => {
    expect(() => recentTerraform("")).toThrow('rehearsal: terraform must be 1.10 or newer, got "";');
  });
});
