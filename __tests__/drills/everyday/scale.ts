import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../../simulation/lab/within";
import { mustSucceed } from "../lab-cluster";
import { requireText } from "../require-text";
import type { EverydayDrill, EverydayProject } from "./everyday-project";

const DEPLOY = "npx cdktf-mesos deploy --auto-approve";

/** Changing the number of replicas. */
export const SCALE: readonly EverydayDrill[] = [
  {
    name: "everyday-scale-refused",
    title: "scale refuses a second writer and too many replicas, and changes nothing",
    play: refuse,
  },
  {
    name: "everyday-scale",
    title: "scale adds and removes replicas, and the next deploy matches its plan",
    play: byHand,
  },
  {
    name: "everyday-scale-by-load",
    title: "replicas follow real requests, none of which fails, and a deploy keeps their number",
    play: byLoad,
  },
];

async function requireReplicas({ cluster }: EverydayProject, service: string, count: number): Promise<void> {
  const tasks = (await cluster.tasks()).filter(({ name }) => name === service);
  requireText(`the number of tasks of ${service}`, `${tasks.length}`, `${count}`);
}

async function refuse(project: EverydayProject): Promise<void> {
  const refusal = (words: string) => project.type(`npx cdktf-mesos scale ${words}`, 2);
  requireText("the refusal", await refusal("hello=2 blog-db=2"), /only one replica of blog-db may write/);
  requireText("the refusal", await refusal("hello=1000"), /the agents have capacity for \d+/);
  await requireReplicas(project, "hello", 1);
}

async function byHand(project: EverydayProject): Promise<void> {
  try {
    // More than the router has places for at first.
    requireText(
      "the ended tasks",
      await project.restartedBy("npx cdktf-mesos scale hello=5 worker=0"),
      "cms-worker",
    );
    const routes = await mustSucceed(project.master, "/opt/cdktf-mesos/router/bin/router-status");
    requireText("the routes", routes, /"task":"hello",[^{]*"copies":5/);
    await mustSucceed(project.master, "systemctl", "restart", "mesos-launcher");
    requireText(
      "the status",
      await project.type("npx cdktf-mesos status"),
      /hello was scaled to 5 replicas by hand/,
    );
    const ended = await project.cluster.endedBy(async () => {
      const plan = await project.type(DEPLOY);
      requireText("the plan", plan, /hello.*from 5 to 1 replica, undoes a scale by hand/);
      requireText("the plan", plan, /cms-worker.*from 0 to 1 replica/);
    });
    const replicas = ended.map(({ id }) => id.replace(/-\d+$/, "")).sort();
    requireText("the ended replicas", replicas.join(), "hello-2,hello-3,hello-4,hello-5");
    await requireReplicas(project, "cms-worker", 1);
  } catch (error) {
    await project.type("npx cdktf-mesos scale hello=1 worker=1");
    throw error;
  }
}

async function byLoad(project: EverydayProject): Promise<void> {
  const { hello } = project.declared;
  const autoscaling = { maxReplicas: 3, targetRequestsPerSec: 1, scaleUpAfterSec: 10, scaleDownAfterSec: 20 };
  const failures: string[] = [];
  let pauseMs: number | undefined = 100;
  const visits = (async () => {
    while (pauseMs !== undefined) {
      await sleep(pauseMs);
      await project.hello.get("/").catch(({ message }: Error) => failures.push(message));
    }
  })();
  try {
    project.declare({ hello: { ...hello, autoscaling } });
    requireText("the ended tasks", await project.restartedBy(DEPLOY), "");
    await within(240, "more replicas", () => requireReplicas(project, "hello", 3));
    project.declare({ hello: { ...hello, autoscaling: { ...autoscaling, targetRequestsPerSec: 1.2 } } });
    requireText("the ended tasks", await project.restartedBy(DEPLOY), "");
    pauseMs = 1500;
    await within(240, "fewer replicas", () => requireReplicas(project, "hello", 1));
    const events = await project.type("npx cdktf-mesos events hello --since 30m");
    requireText(
      "the events",
      events,
      /from 2 to 3 replicas: .* at least [\d.]+ requests a second[^]*to 1 replica: .* at most/,
    );
    requireText("the failed requests", failures.join("; "), "");
  } finally {
    pauseMs = undefined;
    await visits;
    project.declare({ hello });
    await project.type(DEPLOY);
  }
}
