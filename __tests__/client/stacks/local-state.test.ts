import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { outputsInLocalState } from "../../../client/stacks/local-state";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

it("outputs are read from a local state, unless only Terraform can find or read it", () => {
  const write = (file: string, value: object) => writeFileSync(join(directory, file), JSON.stringify(value));
  const outputs = { url: { value: "http://203.0.113.5" } };
  write("cdk.tf.json", { terraform: { backend: { local: { path: "state" } } } });
  expect(outputsInLocalState(directory, {})).toBeUndefined();
  write("state", { encrypted_data: "" });
  expect(outputsInLocalState(directory, {})).toBeUndefined();

  write("state", { outputs });
  expect(outputsInLocalState(directory, {})).toEqual(outputs);

  expect(outputsInLocalState(directory, { TF_WORKSPACE: "test" })).toBeUndefined();
  mkdirSync(join(directory, "data"));
  writeFileSync(join(directory, "data/environment"), "test");
  expect(outputsInLocalState(directory, { TF_DATA_DIR: "data" })).toBeUndefined();
  write("cdk.tf.json", { terraform: { backend: { s3: {} } } });
  expect(outputsInLocalState(directory, {})).toBeUndefined();
});
