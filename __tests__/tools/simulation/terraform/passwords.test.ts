import type { Template } from "../../../../tools/stacks/template";
import { makeUpPasswords } from "../../../../tools/simulation/terraform/passwords";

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
