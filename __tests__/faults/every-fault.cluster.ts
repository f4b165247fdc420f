import { join } from "node:path";

import { stageProject } from "../../simulation/project/staged-project";
import {
  type NamedFault,
  REHEARSAL_FAULTS,
  type RehearsalFault,
  rehearsalFault,
} from "../../simulation/rehearsal/rehearsal-faults";
import { rehearse } from "../../simulation/rehearsal/rehearse";
import { declareOnly, ROUTED_SHOP } from "../../development/package/declare-services";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "../..");

/** The service with the faults of tasks, and others that need no service either. */
const VICTIMS = ["payment", "carts-db", "orders-db", "user-db"];

const ALL = ROUTED_SHOP.map((name) => `${name}-1`);

const names = Object.keys(REHEARSAL_FAULTS);
const faults = names.map(rehearsalFault);

/** Faults of tasks with the same outcome as one fault, in which each has a service of its own. */
function together(outcome: RehearsalFault["outcome"]): NamedFault {
  const each = faults.filter((fault) => fault.tasks !== undefined && fault.outcome === outcome);
  // the message of a refused definition names the service
  each.sort((one) => (one.name === "definition-refused" ? -1 : 0));
  expect(each.length).toBeLessThanOrEqual(VICTIMS.length);
  const tasks = each.map(({ tasks: planned = {} }, index) => [VICTIMS[index], Object.values(planned)[0]]);
  return {
    name: each.map(({ name }) => name).join("+"),
    description: "several",
    outcome,
    texts: each.flatMap(({ texts }) => texts),
    tasks: Object.fromEntries(tasks),
    env: (directory) => Object.assign({}, ...each.map(({ env }) => env?.(directory))),
  };
}

/** How the faults are rehearsed: those of tasks at the same time. */
const REHEARSED = [
  together("fails"),
  together("recovers"),
  ...faults.filter(({ tasks }) => tasks === undefined),
];

describe("a rehearsal with the fault", () => {
  const { directory, remove } = temporaryDirectory();
  /** The app with those services only. */
  const small = join(directory, "small");

  beforeAll(() => {
    stageProject(REPOSITORY, small, { agentCount: 1 });
    declareOnly(small, VICTIMS);
  });
  afterAll(remove);

  it("list covers every fault", () => {
    expect(REHEARSED.flatMap(({ name }) => name.split("+")).sort()).toEqual([...names].sort());
  });

  test.concurrent.each(REHEARSED.map((fault) => [fault.name, fault] as const))(
    "%s has the expected outcome; the next deploy repairs, and destroy leaves nothing",
    async (name, fault) => {
      // half of the services must run before the interrupt
      const [source, units] =
        fault.interruptAfter === undefined
          ? [small, VICTIMS.map((service) => `${service}-1`)]
          : [REPOSITORY, ALL];
      const lines: string[] = [];

      const report = await rehearse({
        source,
        fault,
        stacks: ["mesos", "sock-shop"],
        print: (line) => lines.push(line),
      });

      const said = report.success ? "" : lines.join("\n");
      expect({ success: report.success, said }).toEqual({ success: true, said: "" });
      expect(report).toMatchObject({
        fault: name,
        stillInState: [],
        inNoState: [],
        leftovers: [],
        steps: [`deploy with ${name}`, "deploy again", "destroy"].map((step) => ({ step, asTold: true })),
      });
      expect(report.services.map(({ service, state, unit }) => `${service} ${state} ${unit}`).sort()).toEqual(
        units.map((unit) => `${unit} TASK_RUNNING active`).sort(),
      );
      for (const text of fault.texts) expect(lines).toContain(`it printed: ${text}`);
    },
  );
});
