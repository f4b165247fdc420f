import * as fs from "node:fs";
import { join } from "node:path";
import { inVariantFolder } from "../../../client/stacks/variant-folder";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

it("lets a variant read the workspace of another stack, and leaves that alone", async () => {
  const state = "../mesos/terraform.tfstate.d/test/terraform.tfstate";
  const shop = join(directory, "cdktf.out/stacks/shop");
  for (const folder of [shop, join(shop, state, "..")]) fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(join(shop, state), "of mesos");

  const read = await inVariantFolder(shop, {}, (variant) =>
    fs.promises.readFile(join(variant, state), "utf8"),
  );

  expect([read, fs.readFileSync(join(shop, state), "utf8")]).toEqual(["of mesos", "of mesos"]);
  expect(fs.readdirSync(join(directory, "cdktf.out"))).toEqual(["stacks"]);
});
