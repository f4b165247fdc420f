import { Testing } from "cdktf";
import type { VolumeProps } from "../../../../lib";
import { volumesIn } from "../../../../client/cluster/volumes/deployed-volumes";
import { movesOf } from "../../../../cli/commands/move-volume/rules";
import { resourcesOf, referenceOf, type Template } from "../../../../client/stacks/template";
import { testCluster, testStack } from "../../../support/stacks";

function declare(props: VolumeProps): Template {
  const stack = testStack();
  testCluster(stack, { agentCount: 2 }).addVolume("db", { ...props, agent: 2 });
  return JSON.parse(Testing.synth(stack)) as Template;
}

const [DISK, FOLDER] = [declare({ sizeGiB: 1 }), declare({ deleteOnRemoval: true })];

/** The volumes of a stack, as they were on the first agent. */
const deployed = ({ output = {} }: Template) =>
  volumesIn(output, []).map((one) => ({ ...one, agent: "agent-1" }));
const [VOLUME] = deployed(DISK);
const resource = (address = "", values = {}) => ({
  address,
  values,
  mode: "managed",
  type: address.replace(/\..*/, ""),
});
const record = (agent: string) => resource(referenceOf(VOLUME?.id), { input: { host: agent } });
const disk = (zone: string) => resource(VOLUME?.disk?.address, { availability_zone: zone });
const MACHINE = resource("aws_instance.a", { availability_zone: "b", tags: { Name: "demo-agent-2" } });
const [OLD, NEW] = [record("agent-1"), record("agent-2")];

describe("the move of a volume", () => {
  it("is named by the refusal of a deploy", () => {
    expect(JSON.stringify(FOLDER)).toContain("npx cdktf-mesos move-volume");
  });

  it.each([FOLDER, DISK])("starts from the agent in the volume's record (%#)", (template) => {
    const address = referenceOf(deployed(template)[0]?.id);
    const found = resourcesOf(template, "terraform_data").find((one) => one.address === address);
    expect(found?.args.input).toMatchObject({ host: "agent-2" });
  });

  it.each([
    ["copies a folder", FOLDER, [OLD, MACHINE], { way: "copy", lacksMachine: false, lacksDisk: false }],
    ["attaches a disk in its zone", DISK, [OLD, MACHINE, disk("b")], { way: "attach" }],
    [
      "takes a snapshot for another zone",
      DISK,
      [OLD, MACHINE, disk("a")],
      { way: "snapshot", lacksDisk: false },
    ],
    ["waits for a new machine", DISK, [OLD, disk("a")], { lacksMachine: true }],
    ["continues after the disk was detached", DISK, [MACHINE, disk("b")], { way: "attach" }],
    ["continues after the old disk was deleted", DISK, [MACHINE], { way: "snapshot", lacksDisk: true }],
  ])("%s", (_, template, state, move) => {
    expect(movesOf(deployed(template), template, state)).toMatchObject([
      { ...move, to: "agent-2", record: OLD.address, agent: [expect.stringContaining("agent-2_Scripts")] },
    ]);
  });

  it.each([[[NEW]], [[{ ...NEW, tainted: true }]], [[]]])(
    "never copies over a folder that has arrived, whatever the outputs say (%#)",
    (state) => {
      expect(movesOf(deployed(FOLDER), FOLDER, state)).toEqual([]);
    },
  );

  it("leaves out volumes that are new or removed", () => {
    expect([movesOf([], DISK, []), movesOf(deployed(DISK), {}, [OLD])]).toEqual([[], []]);
  });

  it("refuses another kind, and a second move before the first has ended", () => {
    expect(() => movesOf(deployed(FOLDER), DISK, [OLD])).toThrow("cannot change between a folder and a disk");
    expect(() => movesOf(deployed(DISK), DISK, [record("agent-3")])).toThrow("to agent-3 is not finished");
  });
});
