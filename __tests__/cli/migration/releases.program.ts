// The recorded cluster of each release is planned, and migrated in a model, also with a kill at each moment.
import { isFormerGuard } from "../../../cli/migration/old-records";
import { closedGates } from "../../../cli/migration/gate";
import { planLines } from "../../../cli/migration/plan-text";
import { forgottenSettings } from "../../../cli/migration/shop-settings";
import { FORMAT } from "../../../lib/contracts/format";
import { outdatedIds, recipeOf, recordedCluster, recordedIds } from "../../fixtures/releases";
import { expectGolden } from "../../support/golden";
import { type Edits, planOf, upgraded, type Upgraded } from "./recorded";
import { Killed, World } from "./world";

/** The task `plain` has an image with a `VOLUME`, which no registry shows here. */
const KEEPING: Edits = {
  files: { "main.ts": (text) => text.replace('taskName: "plain",', "$& keepImageVolumes: true,") },
};

const outcomeOf = ({ volumes, started, ran, scales, recorded, archives }: World) => ({
  archives: [...archives.keys()],
  volumes: Object.fromEntries(volumes),
  started: [...started].sort(),
  ran: [...ran],
  scales: Object.fromEntries(scales),
  recorded: [...recorded],
});

const CURRENT = recordedIds().filter((id) => recipeOf(id).format === FORMAT);

// There is none between a change of the format and its release.
for (const id of CURRENT)
  it(`the cluster ${id} needs no migration, and each of its resources but the former guards keeps its address`, () => {
    const { states } = recordedCluster(id);
    for (const { name: stack, template, state } of upgraded(id, KEEPING).stacks) {
      const stored = states[stack]?.resources.filter(({ mode }) => mode === "managed") ?? [];

      expect(closedGates(template, state)).toEqual([]);
      expect(stored).not.toEqual([]);
      expect(
        stored
          .filter(({ type, name }) => !template.resource?.[type]?.[name] && !isFormerGuard(`${type}.${name}`))
          .map(({ name }) => name),
      ).toEqual([]);
    }
  });

describe.each(outdatedIds())("the cluster %s", (id) => {
  let cluster: Upgraded;
  beforeAll(() => {
    cluster = upgraded(id, KEEPING);
  });

  it("stops at the gate of each stack, and has forgotten no setting", () => {
    for (const { template, state } of cluster.stacks) expect(closedGates(template, state)).toHaveLength(1);
    expect(forgottenSettings(cluster.stacks)).toEqual([]);
  });

  it("has the reviewed plan and outcome", async () => {
    const plan = await planOf(cluster);
    const world = new World(cluster);
    await world.deploy();

    const lines = planLines(plan, { masters: [], agents: [] });
    expectGolden(
      `migration/${id.replace("/", "-")}.txt`,
      `${lines.join("\n")}\n\n${JSON.stringify(outcomeOf(world), undefined, 2)}\n`,
    );
    expect([...world.volumes.values()]).not.toContain("lost");
    expect([world.ran.size, world.archives.size, world.hasJournal]).toEqual([0, 0, false]);
  });

  it("has the same outcome after a kill at any moment", async () => {
    const whole = new World(cluster);
    await whole.deploy();

    for (let moment = 0; moment < whole.moments; moment++) {
      const world = new World(cluster, moment);
      await expect(world.deploy()).rejects.toThrow(Killed);
      await world.deploy();

      expect({ moment, ...outcomeOf(world) }).toEqual({ moment, ...outcomeOf(whole) });
      // Only a kill after the format is recorded leaves the journal.
      if (moment < whole.moments - 3) expect(world.hasJournal).toBe(false);
    }
  });
});
