import { ComposeApplication } from "../../../lib";
import { planPart } from "../../../cli/deploy/part";
import { StackPlanner } from "../../../cli/deploy/plan-stack";
import type { Session } from "../../../cli/deploy/session";
import type { Declaration } from "../../../cli/deploy/summary/declarations";
import { fetchDeclarations } from "../../../cli/deploy/summary/masters";
import type { StackRunner } from "../../../client/terraform/stack-runner";
import { withKnownImages } from "../../compose/known-images";
import { writeProject } from "../../compose/projects";
import { testCluster } from "../../support/stacks";
import { planOf, synthesized } from "./summary/plans";

jest.mock("../../../cli/deploy/part", () => ({ planPart: jest.fn() }));
jest.mock("../../../cli/deploy/summary/masters", () => ({
  ...jest.requireActual<object>("../../../cli/deploy/summary/masters"),
  fetchDeclarations: jest.fn(),
}));

const files = [
  writeProject({ "compose.yaml": "services: {web: {image: a}, worker: {image: a}, cache: {image: a}}" }),
];
const WORKER = [expect.stringMatching(/^null_resource\.Blog_worker_/)];

it.each([
  ["is left to the masters in a whole deploy", undefined, []],
  ["is installed again if the deploy names it", ["blog-worker", "blog-cache"], WORKER],
  ["is not planned if the deploy names another", ["blog-cache"], []],
])("a service that was rolled back with a failed one %s", async (_, names, replaced) => {
  const template = synthesized((stack) =>
    withKnownImages(() => new ComposeApplication(stack, "Blog", { cluster: testCluster(stack), files })),
  );
  const planned = {
    name: "test",
    folder: ".",
    lines: [],
    ...planOf(template, template, { tainted: /\.Blog_web_/ }),
  };
  const declarations = new Map([["blog-worker", { isUndone: true } as Declaration]]);
  jest.mocked(fetchDeclarations).mockResolvedValue(new Map([["demo", declarations]]));
  const part = jest.mocked(planPart).mockClear().mockResolvedValue(planned);
  const plan = jest.fn().mockResolvedValue(planned);
  const session = { all: [], stop: new AbortController() } as unknown as Session;
  const planner = new StackPlanner(
    session,
    { stacks: [], services: new Map(names ? [["test", names]] : []) },
    {},
  );
  await planner.completed({ name: "test", plan } as unknown as StackRunner, planned);

  expect(part.mock.lastCall?.[2] ?? plan.mock.lastCall?.[3] ?? []).toEqual(replaced);
});
