import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stageProject } from "../../simulation/project/staged-project";
import { outputFolder } from "../../client/stacks/stack-files";
import { compare } from "./comparison";
import type { Findings } from "./goal";
import { measure, type Program } from "./measurement";
import { agentsApp, bareCdktf, firstRun, ourApp, stockApp, tasksApp } from "./programs";
import { checkSameStacks, writeStockProject } from "./stock/stock-project";
import { type Curve, synthTables, synthGoals } from "./synth-report";
import { REPOSITORY } from "../repository";

const STOCK = join(REPOSITORY, "dist/bench/stock");
const [OUR_WAY, FIRST_RUN] = ["ours", "ours, first run in a clone"];
const [STOCK_WAY, BARE] = ["stock template", 'bare `require("cdktf")`'];
const ROUNDS = 5;
const COUNTS = [10, 100, 1000];

/** Measures the cost of a synth in a fresh copy: ours compared with two others, and by the number of agents and of tasks. */
export async function measureSynth(): Promise<Findings> {
  using copy = mkdtempDisposableSync(join(tmpdir(), "cdktf-mesos-bench-"));
  stageProject(REPOSITORY, copy.path);
  const [first, stock] = [firstRun(FIRST_RUN, copy.path), stockApp(STOCK_WAY, STOCK)];
  await writeEqualProject(first, stock);
  const results = {
    ways: await compare([ourApp(OUR_WAY, copy.path), first, stock, bareCdktf(BARE, copy.path)], ROUNDS),
    ourWay: OUR_WAY,
    agents: await curve((count) => agentsApp(count, copy.path)),
    tasks: await curve((count) => tasksApp(count, copy.path)),
  };
  return { details: synthTables(results), goals: synthGoals(results, STOCK_WAY) };
}

/** Creates the stock project, and makes sure that it declares the same stacks as ours. */
async function writeEqualProject(ours: Program, stock: Program): Promise<void> {
  await measure(ours);
  writeStockProject(stock.directory, outputFolder(ours.directory));
  await measure(stock);
  checkSameStacks(outputFolder(ours.directory), outputFolder(stock.directory));
}

async function curve(app: (count: number) => Program): Promise<Curve> {
  const medians = await compare(COUNTS.map(app), ROUNDS);
  return new Map([...medians].map(([count, measurement]) => [Number(count), measurement]));
}
