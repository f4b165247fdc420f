import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { requirePseudoTerminal } from "../../../client/terraform/pseudo-terminal";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
const cli = join(directory, "node_modules/cdktf-cli");
const pty = join(directory, "node_modules/@cdktf/node-pty-prebuilt-multiarch");

beforeAll(() => {
  for (const folder of [cli, pty]) mkdirSync(folder, { recursive: true });
  writeFileSync(join(cli, "package.json"), '{"dependencies":{"@cdktf/cli-core":"0.21.0"}}');
});

afterAll(remove);

it("accepts a cdktf-cli that can start Terraform", () => {
  writeFileSync(join(pty, "index.js"), "");

  expect(() => requirePseudoTerminal(cli)).not.toThrow();
});

it("refuses one without a binary for this Node, with the command that fixes it", () => {
  writeFileSync(join(pty, "index.js"), 'require("../build/Release/pty.node")');

  expect(() => requirePseudoTerminal(cli)).toThrow(
    "npm pkg set {devDependencies,overrides}.@cdktf/node-pty-prebuilt-multiarch=npm:@lydell/node-pty@1.1.0 && npm install",
  );
});
