/** Gets the tables of names from the leader's state, for a cluster without a launcher. Aliases come only from a feed. */
import { processRows, taskRows } from "../../runtime/feed/name-rows";
import { NAMED_PROCESSES, NAMED_TASKS } from "../../runtime/feed/network-tables";
import type { Rows, Table, Tables } from "../../runtime/feed/table";
import { DEFAULT_PERIODS } from "../../runtime/model/periods";
import { isSettled, viewOf } from "../../runtime/model/view";
import type { Machine } from "../machine";

/** Limits of the pause between two requests. */
const LEAST_SEC = 2;
const MOST_SEC = 120;

/** How many tasks and agents the leader has to list in a second, for all agents together. */
const ROWS_PER_SEC = 5000;

export function pauseSec(tables: Tables): number {
  const [agents = 0, tasks = 0] = [tables.get(NAMED_PROCESSES)?.size, tables.get(NAMED_TASKS)?.size];
  return Math.min(Math.max((agents * (agents + tasks)) / ROWS_PER_SEC, LEAST_SEC), MOST_SEC);
}

export function pollNames(machine: Machine): (tables: Tables) => Promise<Tables> {
  const { clock, address } = machine;
  let stateAt = -Infinity;
  let known: unknown;

  return async (given) => {
    let tables = given;
    const [now, pause] = [clock.elapsed(), pauseSec(tables)];
    // These come from a feed that has just ended, for all agents at once. Each waits for another part of the pause.
    if (tables.get(NAMED_TASKS) !== known) stateAt = now - (pause * Number(/\d*$/.exec(address))) / 256;
    if (now - stateAt >= pause) {
      stateAt = now;
      tables = await withState(machine, tables);
    }
    known = tables.get(NAMED_TASKS);
    return tables;
  };
}

async function withState({ mesos, clock }: Machine, tables: Tables): Promise<Tables> {
  const state = await mesos.state();
  if (state?.leader === undefined) return tables;
  const lacksAgents = !isSettled(viewOf({ ...state, frameworks: [] }, 0), clock.now(), DEFAULT_PERIODS);
  return withRows(
    withRows(tables, NAMED_TASKS, taskRows(state)),
    NAMED_PROCESSES,
    processRows(state, lacksAgents),
  );
}

/** Keeps the same object if no row has changed. */
function withRows<Row>(tables: Tables, table: Table<Row>, rows: Rows<Row>): Tables {
  const before = tables.get(table);
  const isSame =
    before?.size === rows.size &&
    [...rows].every(([key, row]) => JSON.stringify(row) === JSON.stringify(before.get(key)));
  return isSame ? tables : tables.with(table, rows);
}
