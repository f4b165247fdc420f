import { Aws } from "../../runtime/aws/aws";
import type { Web } from "../../runtime/system/ports";
import type { Machine } from "../machine";

/** AWS advises to look this often. The notice for a spot instance comes 2 minutes before its end. */
const LOOK_SEC = 5;

export interface NoticesMachine extends Pick<Machine, "root" | "settings" | "clock" | "processes" | "log"> {
  readonly web: Web;
}

/** Waits until AWS announces that it takes this machine away, and leaves the cluster before that. */
export async function heedNotices(machine: NoticesMachine): Promise<void> {
  const aws = new Aws(machine);
  const group = machine.settings.SCALING_GROUP ?? "";
  // A scaling group ends one of its machines, and waits until that has left.
  const groupWaits = async (): Promise<boolean> =>
    group !== "" && (await aws.metadata("autoscaling/target-lifecycle-state")) === "Terminated";
  let notice: string | undefined;
  while ((notice = await aws.metadata("spot/instance-action")) === undefined && !(await groupWaits()))
    await machine.clock.sleep(LOOK_SEC);
  machine.log(`AWS takes this machine away${notice ? `: ${notice}` : ""}`);
  await leaveCluster(machine);
  if (await groupWaits()) await completeLifecycleAction(machine, aws, group);
}

async function leaveCluster({ root, processes, log }: NoticesMachine): Promise<void> {
  const script = `${root}/opt/cdktf-mesos/bin/leave-cluster`;
  const code = await new Promise<number>((ended) => processes.start(script, [], {}, { line: log, ended }));
  if (code !== 0) throw new Error(`leave-cluster has exited with ${code}`);
}

/** Gives the machine's addresses to other routers of Weave, and lets its scaling group continue. */
async function completeLifecycleAction(machine: NoticesMachine, aws: Aws, group: string): Promise<void> {
  await machine.web({ method: "DELETE", url: "http://127.0.0.1:6784/peer", limitSec: 10 });
  const form = new URLSearchParams({
    Action: "CompleteLifecycleAction",
    Version: "2011-01-01",
    LifecycleHookName: "leave",
    LifecycleActionResult: "CONTINUE",
    AutoScalingGroupName: group,
    InstanceId: (await aws.metadata("instance-id")) ?? "",
  });
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  const { ok } = await aws.call("autoscaling", headers, form.toString());
  if (!ok) machine.log(`${group} cannot be told that this machine has left, and waits some minutes`);
}
