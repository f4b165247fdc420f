import { Sandbox } from "./sandbox";

const TASK = "job-1-20270101030000";

describe("a run that has not ended, half a minute after the leader has last listed it", () => {
  const sandbox = new Sandbox();
  afterAll(() => sandbox.remove());
  const root = sandbox.launcher();
  // Arguments: the state in the record, that at the agent, and whether the agent answers, is silent or is lost.
  const script = sandbox.write(
    "script",
    `set -euo pipefail
    source '${root}/lib/launcher.sh'
    launcher_load periods calendar runs plan census follow-runs
    mkdir -p "$RUNS"
    line() { printf '${TASK}\\tTASK_%s\\t1000\\t0\\thash\\tS1\\tF1\\t\\n' "$1"; }
    known=$2 fate=$3
    census_list() { :; }
    census_ask() {
      if [[ $known != - ]]; then line "$known"; fi >"$1"
      if [[ $fate == answers ]]; then census_answered[S1]=yes; fi
    }
    if [[ $fate != lost ]]; then census_agents[S1]=10.0.0.5:5051; fi
    line "$1" >"$LAUNCHER_JOBS/job.runs"
    for now in 1010 1040; do follow_agents "$now" "$(line "$1")"; done
    cut -f 2,4 "$LAUNCHER_JOBS/job.runs"`,
  );

  it.each([
    ["goes on if its agent runs it", "RUNNING RUNNING answers", "TASK_RUNNING\t0"],
    ["goes on while its agent is silent", "RUNNING - silent", "TASK_RUNNING\t0"],
    ["is dropped if it only stays in its agent's queue", "STAGING STAGING answers", "TASK_DROPPED\t1040"],
    ["is gone if its agent does not know it", "RUNNING - answers", "TASK_GONE\t1040"],
    ["is unreachable if Mesos has lost its agent", "RUNNING - lost", "TASK_UNREACHABLE\t1040"],
  ])("%s", async (_, args, expected) => {
    sandbox.write("launcher/jobs/job.job", "hash 0 1 100 600 UTC\n");

    expect(await sandbox.run(script, args.split(" "))).toEqual({
      code: 0,
      stdout: `${expected}\n`,
      stderr: "",
    });
  });
});
