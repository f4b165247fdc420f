import { plainWaitLines } from "../../../tools/cluster-client/wait-lines";

async function shown(lines: readonly string[]): Promise<string[]> {
  const all: string[] = [];
  for await (const line of plainWaitLines(lines)) all.push(line);
  return all;
}

const waited = (...lines: string[]) => lines.map((line) => `wait-service: ${line}`);

it("shows the steps of the replica that starts, and nothing of those that run", async () => {
  const lines = waited(
    "web-1 runs as declared",
    "web-2 is TASK_STAGING",
    "web-1 is TASK_RUNNING",
    "web-2 is TASK_RUNNING and not healthy",
    "web-2 is TASK_RUNNING",
    "web has been TASK_RUNNING for 2 s",
  );

  expect(await shown([...lines, "await-routes: the routers serve web at example.com"])).toEqual([
    "  web-2: pulling the image",
    "  web-2: waiting for the health check",
    "  web-2: checking that it stays up",
  ]);
});

it("shows how the run of a job has ended", async () => {
  const lines = ["backup-1-20260101000000 is TASK_FAILED after 3 s: exit 1", "backup has failed"];

  expect(await shown(lines.map((line) => `wait-run: ${line}`))).toEqual([
    "  backup-1: failed after 3 s: exit 1",
    "backup has failed",
  ]);
});

it("shows a crash, its cause, and every line that it does not know", async () => {
  const lines = waited(
    "web-1 is not running",
    "web-1 is TASK_STARTING",
    "web-1 is not running",
    "web-1 stderr | no such file",
  );

  expect(await shown([...lines, "Connection closed"])).toEqual([
    "  web-1: starting",
    "  web-1: has ended",
    "web-1 stderr | no such file",
    "Connection closed",
  ]);
});
