import { editedServices } from "../../../tools/deploy/machines/edited-services";
import { addressIn, sampleStack } from "./progress/sample-stack";

const template = sampleStack();
const WEB = addressIn(template, "Web/Resource");
const OLD = `${addressIn(template, "Cluster/Launcher/Teardown/Services")}["old"]`;

test.each([
  ["another definition", WEB, ["delete", "create"], { definition: "b" }, ["web"]],
  ["only another disk", WEB, ["delete", "create"], { definition: "a" }, []],
  ["a removal", OLD, ["delete"], {}, ["old"]],
])("finds the edited services in a plan with %s", (_, address, actions, triggers, names) => {
  const change = { actions, before: { triggers: { definition: "a", volume: "vol-1" } }, after: { triggers } };

  expect(editedServices({ template, plan: { resource_changes: [{ address, change }] } })).toEqual(names);
});
