import { TerraformVariable } from "cdktf";
import { MesosTask } from "../../lib/workloads/mesos-task";
import { testCluster, testStack } from "../support/stacks";

/** The message for a task with some properties, as a program in JavaScript may give them. */
function refusalOfTask(props: object): unknown {
  const stack = testStack();
  const given = { cluster: testCluster(stack), taskName: "web", image: "nginx:1.27", ...props };
  try {
    new MesosTask(stack, "Web", given);
  } catch (error) {
    return (error as Error).message;
  }
  return undefined;
}

describe("properties of the wrong kind", () => {
  it.each<[string, object]>([
    ["'image' must be a string, got nothing", { image: undefined }],
    ["'memoryMiB' must be a number, got \"512\"", { memoryMiB: "512" }],
    ["'command' must be a list of strings, got \"nginx -g x\"", { command: "nginx -g x" }],
    ["'args' must be a list of strings, got [80]", { args: [80] }],
    ["'ports' must be a list of numbers, got [\"80\"]", { ports: ["80"] }],
    ["'taskName' must be a string, got an object", { taskName: testStack() }],
    ["'links' must be a list of objects, got an object", { links: { taskName: "db", port: 3306 } }],
    ["'labels' must be an object, got null", { labels: null }],
    [`'environment["PORT"]' must be a string, got 80`, { environment: { PORT: 80 } }],
    [
      `'environment["TOKEN"]' must have a value, got undefined; give it one, or leave it out`,
      { environment: { TOKEN: undefined } },
    ],
    ["'secrets' must be an object, got a string", { secrets: "PASSWORD=hunter2" }],
    ["'updateStrategy' must be a number, got \"STOP_FIRST\"", { updateStrategy: "STOP_FIRST" }],
  ])("are refused: %s", (message, props) => {
    expect(refusalOfTask(props)).toBe(`test/Web: ${message}`);
  });

  it("are refused in a cluster too", () => {
    const refused = (adminCidrs: unknown) => () =>
      testCluster(testStack(), { adminCidrs: adminCidrs as string[] });

    expect(refused(undefined)).toThrow("'adminCidrs' must be a list of strings, got nothing");
    expect(refused("203.0.113.7/32")).toThrow(
      "'adminCidrs' must be a list of strings, got \"203.0.113.7/32\"",
    );
  });

  it("are not reported for a token, or for an undefined optional property", () => {
    const variable = new TerraformVariable(testStack(), "value", { type: "string" });

    expect(refusalOfTask({ args: [variable.stringValue], replicas: undefined })).toBe(undefined);
  });
});
