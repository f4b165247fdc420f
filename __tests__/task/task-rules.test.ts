import { readFileSync } from "node:fs";
import { join } from "node:path";

import { testTask } from "../support/task-spec";

const PROPS = readFileSync(join(__dirname, "../../lib/task/properties/mesos-task-props.ts"), "utf8");

describe("the defaults of a task", () => {
  it("are those that the properties document", () => {
    const documented = [...PROPS.matchAll(/@default ([^-\s].*)\n\s+\*\/\n\s+readonly (\w+)\?/g)];
    const task: Record<string, unknown> = { ...testTask() };

    expect(documented.length).toBeGreaterThan(3);
    expect(documented.map(([, text, name = ""]) => [name, text])).toEqual(
      documented.map(([, , name = ""]) => [name, String(task[name])]),
    );
  });
});
