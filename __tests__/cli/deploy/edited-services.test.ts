import { editedServices } from "../../../cli/deploy/machines/other-edits";
import { addressIn, sampleStack } from "./progress/sample-stack";

const template = sampleStack();
const WEB = addressIn(template, "Web/Resource");
const OLD = `${addressIn(template, "Cluster/Launcher/Teardown/Services")}["old"]`;

test.each([
  ["another spec", WEB, ["delete", "create"], { spec: '{"cpus":2}' }, ["web"]],
  ["only another disk", WEB, ["delete", "create"], { spec: '{"cpus":1}' }, []],
  ["a removal", OLD, ["delete"], {}, ["old"]],
])("finds the edited services in a plan with %s", (_, address, actions, triggers, names) => {
  const [type] = address.split(".");
  const input = { service: "old", root: "/opt" };
  const change = {
    actions,
    before: { triggers: { spec: '{"cpus":1}', volume: "vol-1" }, input },
    after: address === OLD ? null : { triggers },
  };

  expect(editedServices({ template, plan: { resource_changes: [{ address, type, change }] } })).toEqual(
    names,
  );
});
