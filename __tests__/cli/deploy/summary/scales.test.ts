import { resourcesOf } from "../../../../cli/deploy/summary/changes";
import { writeScale } from "../../../../machines/launcher/model/scale";
import { MesosTask } from "../../../../lib/workloads/mesos-task";
import { renderServiceSpec } from "../../../../lib/task/definition/render-spec";
import type { TaskSettings } from "../../../../lib/task/properties/task-rules";
import { scaledByHand } from "../../../../cli/deploy/summary/scales";
import { importedCluster } from "../../../support/stacks";
import { testTask } from "../../../support/task-spec";
import { itemsOf, planOf, synthesized } from "./plans";
import { TestMaster } from "./test-master";

type Props = Partial<TaskSettings>;

const web = (props: Props) =>
  synthesized(
    (stack) =>
      new MesosTask(stack, "Web", {
        cluster: importedCluster(stack),
        taskName: "web",
        image: "nginx:1.27",
        ...props,
      }),
  );

const upTo = (maxReplicas: number): Props => ({ autoscaling: { maxReplicas, targetCpuPercent: 70 } });

/** A deployed stack, and the answers of a master on which its service has three replicas now. */
async function withThree(props: Props) {
  const template = web(props);
  const master = await TestMaster.with(template);
  const { autoscaling } = props;
  if (autoscaling)
    writeScale(master, "web", {
      replicas: 1,
      at: 0,
      declared: autoscaling.maxReplicas,
      policy: renderServiceSpec(testTask(props)).autoscaling,
    });
  await master.request("scale", { numbers: { web: 3 }, time: 1800000000 });
  return { template, answers: await master.answers() };
}

test.each<[Props, Props, RegExp]>([
  [{}, { replicas: 2 }, /^scale web: from 3 to 2 replicas, undoes a scale by hand; the others keep running$/],
  [
    {},
    { replicas: 3 },
    /^check web: keeps the number of replicas that was set by hand; running tasks continue$/,
  ],
  [{ replicas: 3 }, upTo(5), /^check web: scales by load between 1 and 5 replicas \(target: 70 % CPU\);/],
  [upTo(5), { ...upTo(5), image: "nginx:1.28" }, /^restart web: [^,]*1.28; rolling$/],
  [upTo(5), upTo(2), /^scale web: from 3 to 2 replicas, scales by load between 1 and 2/],
  [upTo(5), { replicas: 5 }, /^scale web: from 3 to 5 replicas, no longer scales by load;/],
])("the plan from %j to %j starts from the number that runs", async (before, after, expected) => {
  const { template, answers } = await withThree(before);

  expect(itemsOf({ ...planOf(template, web(after)), answers }, "services")).toEqual([
    expect.stringMatching(expected),
  ]);
});

test("a new service starts with its minimum", () => {
  expect(itemsOf(planOf(undefined, web(upTo(5))), "services")[0]).toMatch(
    /^start web: 1 replica, scales by load/,
  );
});

test.each<[Props, number]>([
  [{}, 1],
  [{ replicas: 3 }, 0],
  [upTo(5), 0],
])("with %j in unchanged code, a deploy installs %d services again", async (props, count) => {
  const { template, answers } = await withThree(props);

  expect(scaledByHand(resourcesOf(template), answers, [])).toHaveLength(count);
});
