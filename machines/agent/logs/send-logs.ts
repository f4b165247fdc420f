/** Sends the output of tasks from the journal to CloudWatch Logs, where each replica of a service has a stream. */
import { Aws } from "../../runtime/aws/aws";
import type { Disk, Web } from "../../runtime/system/ports";
import type { Machine } from "../machine";
import { putBatch } from "./cloudwatch";
import { NAMESPACE, readJournal } from "./journal-entries";
import { logBatches } from "./log-batches";
import type { Pauses } from "./pauses";
import { Watches } from "./watches";

/** The time in which lines collect for a batch. */
const ROUND_SEC = 5;
/** The journal is read this often without a change in its folder, because it moves to `/run` when it cannot write there. */
const IDLE_SEC = 60;
const LONGEST_PAUSE_SEC = 300;
const LOGGED_CHARACTERS = 500;

export interface SendingMachine extends Pick<
  Machine,
  "root" | "settings" | "clock" | "processes" | "watch" | "log"
> {
  readonly disk: Pick<Disk, "read" | "write" | "sync" | "rename">;
  readonly web: Web;
}

/** Runs until `pauses` is stopped, and then sends the last lines. */
export async function sendLogs(machine: SendingMachine, pauses: Pauses): Promise<void> {
  const { root, disk } = machine;
  const group = machine.settings.TASK_LOG_GROUP;
  if (!group) throw new Error("node.env must set TASK_LOG_GROUP");
  const aws = new Aws(machine);
  const retries = new Retries(machine, pauses);
  const watches = new Watches(machine, pauses.notify);
  const journal = `${root}/var/log/journal/${disk.read(`${root}/etc/machine-id`)?.trim()}.${NAMESPACE}`;
  // The place in the journal up to which all lines were sent.
  const file = `${root}/var/lib/mesos/sent-logs/cursor`;
  for (let isLast = false; !isLast;) {
    isLast = pauses.isStopping;
    watches.add(journal);
    const { entries, hasMore, problem } = await readJournal(machine.processes, disk.read(file)?.trim() ?? "");
    const cursor = entries.at(-1)?.cursor;
    if (cursor === undefined) retries.say(problem);
    else {
      // The cursor is written before the lines are sent, and renamed after that. So a full disk cannot have them sent again and again.
      const note: Attempt = async () => {
        disk.write(`${file}.new`, `${cursor}\n`, 0o644);
        disk.sync(`${file}.new`);
        return undefined;
      };
      const puts = logBatches(entries).map((batch) => () => putBatch(aws, group, batch));
      for (const attempt of [note, ...puts]) if (!(await retries.insist(attempt))) return;
      disk.rename(`${file}.new`, file);
    }
    if (hasMore) continue;
    await pauses.sleep(ROUND_SEC);
    if (problem === "") await pauses.untilNews(IDLE_SEC - ROUND_SEC);
  }
}

/** Resolves with a warning, if it has one. */
type Attempt = () => Promise<string | undefined>;

class Retries {
  private said = "";

  constructor(
    private readonly machine: Pick<Machine, "log">,
    private readonly pauses: Pauses,
  ) {}

  /** Logs a text, unless it is empty or the same again. */
  public say(text = ""): void {
    if (text !== "" && text !== this.said) this.machine.log(text.slice(0, LOGGED_CHARACTERS));
    this.said = text;
  }

  /** Repeats an attempt until it succeeds, after longer and longer pauses. While the unit stops, the first failure returns false. */
  public async insist(attempt: Attempt): Promise<boolean> {
    for (let pauseSec = 1; ; pauseSec = Math.min(2 * pauseSec, LONGEST_PAUSE_SEC)) {
      try {
        const warning = await attempt();
        if (pauseSec > 1) this.machine.log("sending again");
        this.say(warning);
        return true;
      } catch (error) {
        this.say(`waiting: ${(error as Error).message}`);
      }
      if (this.pauses.isStopping) return false;
      await this.pauses.sleep(pauseSec);
    }
  }
}
