import { HealthCheck, MesosJob, MesosTask, type MesosTaskProps } from "../../lib";
import { resolveTask } from "../../lib/task/properties/resolve-task";
import { importedCluster, testStack } from "../support/stacks";
import { taskInfo } from "../support/task-info";

const CHECK_TASK = ["/run/cdktf-mesos-programs/mesos-containerizer", "check-task"];

function specOf(props: Partial<MesosTaskProps>) {
  const stack = testStack();
  const cluster = importedCluster(stack);
  return resolveTask(stack, { cluster, taskName: "web", image: "nginx", ...props });
}

const infoOf = (...args: Parameters<typeof specOf>) => taskInfo(specOf(...args), "web");

function settingsOf(...args: Parameters<typeof specOf>) {
  // Every task has the filter.
  return { ...infoOf(...args).container_spec, seccomp: undefined };
}

describe("the process of a task", () => {
  it("tells its agent only what it has set", () => {
    expect(settingsOf({})).toEqual({});
    expect(settingsOf({ workingDirectory: "/a b" })).toEqual({ workingDirectory: "/a b" });
  });

  it("tells its agent how many arguments it has, which replace the image's command", () => {
    expect(settingsOf({ args: ["a", "b"] })).toEqual({ argumentCount: 2 });
    expect(settingsOf({ args: [] })).toEqual({ argumentCount: 0 });
  });

  test.each(["SIGQUIT", "int", "SIGRTMIN+3", "RTMAX-14", "1", "64"])(
    "accepts the signal %s",
    (stopSignal) => {
      expect(settingsOf({ stopSignal })).toEqual({ stopSignal });
    },
  );

  test.each<[Partial<MesosTaskProps>, string]>([
    ...["", "0", "65", "SIG3", "SIGRTMIN+16", "EXIT"].map((stopSignal): [object, string] => [
      { stopSignal },
      `'stopSignal' must be a signal like "SIGQUIT" or "SIGRTMIN+3", or a number from 1 to 64, got "${stopSignal}"`,
    ]),
    [{ workingDirectory: "app" }, `'workingDirectory' must be an absolute path like "/app"`],
    [{ workingDirectory: "/a\nb" }, "without control characters"],
    [{ healthCheck: HealthCheck.exec([]) }, "'healthCheck.words' must begin with a program, got []"],
    [{ healthCheck: HealthCheck.exec(["a", "\0"]) }, "'healthCheck.words' must not contain NUL"],
  ])("refuses %j", (props, message) => {
    const stack = testStack();
    const given = { cluster: importedCluster(stack), taskName: "web", image: "nginx", ...props };

    expect(() => new MesosTask(stack, "Web", given)).toThrow(message);
  });

  it("is checked for a job too", () => {
    const stack = testStack();
    const props = { cluster: importedCluster(stack), jobName: "job", image: "nginx", stopSignal: "SOON" };

    expect(() => new MesosJob(stack, "Job", props)).toThrow("'stopSignal' must be a signal");
  });
});

describe("a health check that runs as its task does", () => {
  test.each([
    [HealthCheck.fromImage(), [], "image"],
    [HealthCheck.exec(["/check", "$a b"]), ["/check", "$a b"], "definition"],
    [HealthCheck.command("test -e a"), ["/bin/sh", "-c", "test -e a"], "definition"],
  ])("is a command of the agent: %j", (healthCheck, words, source) => {
    expect(infoOf({ healthCheck }).health_check).toMatchObject({
      type: "COMMAND",
      command: { shell: false, value: CHECK_TASK[0], arguments: [...CHECK_TASK, ...words] },
      consecutive_failures: 3,
    });
    expect(settingsOf({ healthCheck })).toMatchObject({ healthCheck: source });
  });

  it("never kills the task without restartWhenUnhealthy, which any agent can do", () => {
    const healthCheck = HealthCheck.tcp(80, { restartWhenUnhealthy: false, consecutiveFailures: 2 });

    expect(infoOf({ healthCheck }).health_check).toMatchObject({ consecutive_failures: 2 ** 32 - 1 });
    expect(settingsOf({ healthCheck })).toEqual({});
  });
});
