import type { ProvisionerName } from "../../../lib/contracts/provisioner-inputs";
import { dependenciesOf, withNeeds } from "../../../cli/deploy/part/dependencies";
import { addHealthWaits } from "../../../cli/deploy/part/health-waits";
import { stackPart, withAwaited } from "../../../cli/deploy/part/stack-part";
import { type Change, resourcesOf } from "../../../cli/deploy/summary/changes";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import { provisionerInput, type Template } from "../../../client/stacks/template";
import { declare } from "../../compose/application";

const YAML = `services:
  db: {image: db, healthcheck: {test: "true"}}
  init: {image: init, depends_on: [db]}
  other: {image: other}`;

const { stack } = declare(YAML);
stack.prepareStack();
const WHOLE = JSON.parse(JSON.stringify(stack.toTerraform())) as Template;

/** @param triggers those that the edited services have in the state */
function deploy(named: string, edited = "db|init|other", triggers = {}) {
  const changes = resourcesOf(WHOLE).map((one): Change =>
    new RegExp(`Blog_(?:${edited}|Wholeupdate)_[0-9A-F]{8}$`).test(one.address)
      ? {
          ...one,
          type: "null_resource",
          action: "replace",
          planned: { ...one.planned, change: { actions: ["delete", "create"], before: { triggers } } },
        }
      : { ...one, action: undefined },
  );
  const tasks = tasksOf(changes);
  const included = withAwaited(
    tasks,
    tasks.services.filter(({ name }) => new RegExp(named).test(name)),
  );
  const part = stackPart(WHOLE, changes, tasks, included, true);
  const added = addHealthWaits(part, changes, included, []);
  const all = withNeeds(dependenciesOf(part.template), [...part.targets, ...added]);
  const inputs = <Name extends ProvisionerName>(name: Name) =>
    resourcesOf(part.template).flatMap((one) =>
      all.has(one.address) ? (provisionerInput(one.block, name) ?? []) : [],
    );
  return {
    started: Object.fromEntries(
      inputs("install-service").map(({ name, application }) => [name, application?.started.join()]),
    ),
    last: inputs("end-update").map(({ only }) => only?.join() ?? "all"),
  };
}

describe("a deploy of named services", () => {
  const TOGETHER = { started: { "blog-db": "blog-db", "blog-init": "blog-db" }, last: ["blog-db"] };

  it("starts a dependent before the health of its dependency, and waits for that at the end", () => {
    expect(deploy("db|init")).toEqual(TOGETHER);
  });

  it("keeps the usual last step if nothing stays pending", () => {
    expect(deploy("db|init", "db|init").last).toEqual(["all"]);
  });

  it("lets a service without dependents wait in its own step", () => {
    expect(deploy("db").started).toEqual({ "blog-db": "" });
  });

  it("adds no step for an unchanged service", () => {
    expect(deploy("db", "other").last).toEqual([]);
  });

  it("starts a dependency that --no-start has only installed", () => {
    expect(deploy("init", "db|init|other", { unstarted: "yes" })).toEqual(TOGETHER);
  });
});
