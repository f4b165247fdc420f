import { withOtherProfiles } from "../../../cli/deploy/other-profiles";

const mockSynths: (string | undefined)[] = [];
jest.mock("../../../client/stacks/synthesize", () => ({
  synthesize: (_: string, variables = process.env) => mockSynths.push(variables.SYNTH_ADDED_SERVICES),
}));
jest.mock("../../../client/stacks/manifest", () => ({ readManifest: () => [{ name: "site" }] }));
jest.mock("../../../client/stacks/stack-files", () => {
  const shop = [
    { name: "web", service: "shop-web" },
    { name: "init_db", service: "shop-init-db", isInactive: true },
    { name: "site", service: "shop-site", isInactive: true },
  ].map((one) => ({ ...one, application: "shop" }));
  return { stackFolder: () => "", readStack: () => ({ "//": { mesos_compose: { shop } } }) };
});

it.each([
  ["init_db", ["shop/init_db", undefined]],
  ["site/shop-init-db", ["shop/init_db", undefined]],
  ["web", []],
  ["site", []],
])("a deploy of %s synthesizes with the added services %j, also if it fails", async (name, synths) => {
  await expect(withOtherProfiles([name], () => Promise.reject(new Error("failed")))).rejects.toThrow(
    "failed",
  );

  expect(mockSynths.splice(0)).toEqual(synths);
});
