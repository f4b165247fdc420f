/** A thread that plays the seeds that it is sent. */
import { parentPort } from "node:worker_threads";
import { play } from "./play";

parentPort?.on("message", async ({ seed, keepsTraces }: { seed: number; keepsTraces: boolean }) => {
  const result = await play(seed);
  parentPort?.postMessage(keepsTraces || result.violation !== undefined ? result : { ...result, trace: [] });
});
