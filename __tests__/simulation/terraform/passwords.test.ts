import { planBackup } from "../../../cli/new-project/backup";
import type { Template } from "../../../client/stacks/template";
import { makeUpPasswords } from "../../../simulation/terraform/passwords";

it("makes up the bucket's key, which a new project lacks", () => {
  const names = Object.keys(planBackup("s3:s3.example.com/bucket", false, {}).secrets);
  const variable = Object.fromEntries(names.map((name) => [name, { ephemeral: true }]));

  makeUpPasswords({ variable } as Template);

  expect(Object.values(variable).map((block) => "default" in block)).toEqual([true, true, true]);
});

it("makes up only the ephemeral passwords that have no default", () => {
  const kept = {
    own_password: { ephemeral: true, default: null },
    plain_password: {},
    private_key: { ephemeral: true },
  };
  const stack = { variable: { database_password: { ephemeral: true }, ...structuredClone(kept) } };

  makeUpPasswords(stack as Template);

  expect(stack.variable).toEqual({
    ...kept,
    database_password: { ephemeral: true, default: "only-for-a-rehearsal" },
  });
});
