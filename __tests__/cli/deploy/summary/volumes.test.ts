import { changesOf } from "../../../../cli/deploy/summary/changes";
import { volumesOf } from "../../../../cli/deploy/summary/volumes";

const SERVER = { id: "fr/7", ipv4_address: "192.0.2.1" };
const [WITH_ID, WITHOUT_ID] = ["192.0.2.1/notes_fr_7/notes///", "192.0.2.1/notes/notes///"];

/** The summary of a volume that a plan removes, beside a change of another resource. */
function fateOf(hosts: string, actions: string[], before: Record<string, string>): string {
  const input = { hosts, fate: "keep", folder: "/volumes/own/pages", resource: "pages@notes" };
  const resource_changes = [
    {
      address: "terraform_data.Removal",
      type: "terraform_data",
      change: { actions: ["delete"], before: { input } },
    },
    { address: "cloud_server.notes", type: "cloud_server", change: { actions, before } },
  ];
  const [volume] = volumesOf(changesOf({ resource_changes }, {}), []);
  return `${volume?.action}: ${volume?.detail}`;
}

it.each([[["delete"]], [["delete", "create"]]])(
  "a folder is lost if the plan has %j for its server",
  (actions) => {
    expect(fateOf(WITH_ID, actions, SERVER)).toBe("delete: folder on notes; deleted with cloud_server.notes");
    expect(fateOf(WITHOUT_ID, actions, SERVER)).toMatch(
      /^may-lose: .* cloud_server\.notes, if that is its server$/,
    );
  },
);

it.each([
  ["its server stays", ["update"], SERVER],
  ["another server goes", ["delete"], { id: "7", ipv4_address: "192.0.2.2" }],
  ["a DNS record for its server goes", ["delete"], { id: "1", content: "192.0.2.1" }],
])("a folder is kept if %s", (_, actions, before) => {
  expect(fateOf(WITH_ID, actions, before)).toBe("keep: folder on notes; stays in /volumes/own/pages");
});
