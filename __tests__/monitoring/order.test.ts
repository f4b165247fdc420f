import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";

import {
  type IMesosCluster,
  MesosJob,
  MesosTask,
  Monitoring,
  type MonitoringProps,
  TaskSecret,
} from "../../lib";
import { sha256 } from "../../lib/contracts/hash";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { type Block, resourcesById } from "../support/template";

const ALERTS = { slack: TaskSecret.fromParameter("/alerts") };

type Declare = (stack: TerraformStack, cluster: IMesosCluster) => void;

const notes: Declare = (stack, cluster) => {
  const db = new MesosTask(stack, "Db", { cluster, taskName: "db", image: "redis:7", ports: [6379] });
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "web:1", replicas: 2, links: [db.link()] });
  new MesosJob(stack, "Report", { cluster, jobName: "report", image: "web:1" });
};

/** Tasks whose names are long, and hard to compress. */
const many =
  (count: number): Declare =>
  (stack, cluster) => {
    for (let index = 0; index < count; index++)
      new MesosTask(stack, `Task${index}`, {
        cluster,
        taskName: sha256(`${index}`).replace(/^../, "s"),
        image: "web:1",
        cpus: 0.1,
      });
  };

/** How the tasks of a monitoring are installed, if it is declared before or after the others. */
function installed(
  place: "first" | "last",
  declare: Declare,
  props: Partial<MonitoringProps> = {},
  create: (stack: TerraformStack) => IMesosCluster = importedCluster,
): Block[] {
  const stack = testStack();
  const cluster = create(stack);
  if (place === "last") declare(stack, cluster);
  new Monitoring(stack, "Monitoring", { cluster, keepHistory: false, ...props });
  if (place === "first") declare(stack, cluster);
  return Object.entries(resourcesById(stack, NullResource))
    .filter(([id]) => id.startsWith("Monitoring_"))
    .map(([, { triggers, provisioner }]) => ({ triggers, provisioner }));
}

describe("a monitoring that is declared before its tasks is the same as one after them", () => {
  it("with all its own tasks and a volume", () => {
    const props = { alerts: ALERTS };

    const first = installed("first", notes, props, testCluster);

    expect(JSON.stringify(first)).toContain("web.mesos-executeinstance");
    expect(first).toEqual(installed("last", notes, props, testCluster));
  });

  it("if it names them, and takes their replicas and links from the stack", () => {
    const tasks = [{ taskName: "web", metricsPort: 80 }, { taskName: "db" }];

    expect(installed("first", notes, { tasks })).toEqual(installed("last", notes, { tasks }));
  });

  it("if they make its settings so large that they are compressed", () => {
    const declare = many(100);

    const first = installed("first", declare);

    expect(JSON.stringify(first)).toContain("gunzip");
    expect(first).toEqual(installed("last", declare));
  });
});

it("a monitoring without room for later tasks is refused", () => {
  const declare = (count: number) => {
    const stack = testStack();
    const cluster = importedCluster(stack);
    const charts = Array.from({ length: count }, () => ({ title: "Orders", query: "1".repeat(1000) }));
    new Monitoring(stack, "Monitoring", { cluster, charts, keepHistory: false });
    return { stack, cluster };
  };
  const fits = (count: number) => {
    try {
      return declare(count) !== undefined;
    } catch {
      return false;
    }
  };
  const most = Array.from({ length: 20 }, (_, index) => 55 - index).find(fits) as number;
  const { stack, cluster } = declare(most);

  many(100)(stack, cluster);

  expect(() => warningsOf(stack)).toThrow("'tasks'");
});

describe("tasks of another stack", () => {
  function warnings(
    other: Parameters<typeof importedCluster>[1],
    props: Partial<MonitoringProps> = {},
  ): string[] {
    const stack = testStack();
    new Monitoring(stack, "Monitoring", { cluster: importedCluster(stack), keepHistory: false, ...props });
    const services = new TerraformStack(App.of(stack), "services");
    new NullProvider(services, "Null");
    notes(services, importedCluster(services, other));
    return warningsOf(stack);
  }

  it("are named in a warning, with the fix", () => {
    expect(warnings({})).toEqual([
      "it does not watch the tasks of the stack services; to watch them, name all tasks in 'tasks', with these: " +
        '{ taskName: "db", copies: 1 }, { taskName: "web", copies: 2 }',
    ]);
  });

  it("are not if the monitoring names its tasks, or they are on another cluster of the same name", () => {
    expect(warnings({}, { tasks: [{ taskName: "db" }] })).toEqual([]);
    expect(warnings({ masters: [{ host: "198.51.100.9" }] })).toEqual([]);
  });
});
