import { THIRD_RELEASE } from "../../../development/package/extract-commit";
import { eventually } from "../../../tools/simulation/aws/account/eventually";
import { taskFromFlags } from "../../../tools/simulation/mesos/task-info";
import { LAUNCHER } from "../../tools/simulation/rehearsal/shipped-launcher";
import { describeCluster } from "../harness";
import { stayUp } from "./definition";
import { END_PIPE, service } from "./service";
import { type StayUpCluster, uploadOf } from "./stay-up-cluster";

const WAIT_MS = 90_000;

const JOB = {
  ...taskFromFlags({
    name: "backup",
    shell: true,
    command: `mkfifo ${END_PIPE} && exec 3<>${END_PIPE} && read -r code <&3 && exit "$code"`,
    env: {},
    resources: "cpus:0.1;mem:32",
  }),
  labels: { labels: [{ key: "cdktf-mesos:job", value: "2 600 120 UTC " }] },
};

/** Kills the next installation while it waits for the lock on offers: the old units have become markers, and still run. */
const INTERRUPT = `exec 8>/run/cdktf-mesos/offers.lock && flock 8
  until grep --quiet 'runs nothing' /etc/systemd/system/mesos-jobs.service; do sleep 0.1; done
  sleep 1
  for file in /proc/[0-9]*/cmdline; do
    if grep --quiet --null-data --line-regexp install-launcher "$file" && grep --quiet 'launcher[.]js' "$file"; then
      kill -KILL "$(cut -d / -f 3 <<<"$file")"
    fi
  done`;

describeCluster(
  { ...stayUp("stay-up-takeover", 3, { release: THIRD_RELEASE }), check: undefined },
  (drill) => {
    drill(
      "takeover-interrupted",
      `takes over from ${THIRD_RELEASE} after an interruption: a task and a run continue, and a stopped service stays so`,
      takeOver,
      { lasting: true },
    );
  },
);

async function takeOver(cluster: StayUpCluster): Promise<void> {
  const { nodes } = cluster;
  const leader = nodes.leader as string;
  await Promise.all(["web", "resting"].map((name) => cluster.mustDeploy(service(name))));
  await cluster.onMasters("pause-service resting");
  for (const master of nodes.masters) nodes.write(master, uploadOf("backup"), JSON.stringify(JOB));
  await cluster.onMasters(`install-job backup ${uploadOf("backup")} 20260101000000`);
  const time = (await nodes.mustRun(leader, `${LAUNCHER}/bin/ask-run backup once`)).trim();
  await cluster.onMasters(`ask-run backup ${time}`);
  const running = () => cluster.tasksOf("backup").find(({ state }) => state === "TASK_RUNNING");
  expect(await eventually(() => running() !== undefined, WAIT_MS)).toBe(true);

  await Promise.all([nodes.bash(leader, INTERRUPT), expect(cluster.install(leader)).rejects.toThrow()]);
  for (const master of nodes.masters) await cluster.install(master);

  const isHeld = () => nodes.state.frameworks.every(({ info }) => (info.failoverSec ?? 0) > 0);
  expect(await eventually(isHeld, WAIT_MS)).toBe(true);
  await cluster.end(running() ?? (await cluster.task("backup")), 0);
  expect(await nodes.bash(leader, `${LAUNCHER}/bin/wait-run backup ${time}`)).toMatchObject({ code: 0 });
  await cluster.staysAway("resting", () => cluster.killLauncher());
  expect(["web", "resting", "backup"].map((name) => cluster.launchesOf(name))).toEqual([1, 1, 1]);
  expect(cluster.tasksOf("web")).toHaveLength(1);

  await cluster.onMasters("resume-service resting");
  await cluster.task("resting");
}
