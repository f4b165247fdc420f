import { describeComparison } from "./describe-comparison";
import { type Scene, until } from "./scene";
import { compose, raiseVersion, type Side } from "./sides/side";

const redis = (line: string): ((side: Side) => Promise<string>) => compose(`exec redis redis-cli ${line}`);

/** Waits for a job that the current scheduler enqueues from now on, and that the current worker does. */
async function nextJob(side: Side): Promise<void> {
  const [version, now] = [side.notes.get("version") ?? "1", Date.now() / 1000];
  await until("a job", async () => {
    const [tick, ...versions] = (await redis("lindex sent -1")(side)).split(" ");
    return Number(tick) > now && versions.every((one) => one === version);
  });
}

const WORK: Scene = [
  nextJob,
  {
    what: "the jobs that were done twice",
    look: redis("lrange sent 0 -1 | cut -d' ' -f1 | sort | uniq -d | wc -l"),
  },
  { what: "the versions of the first job", look: redis("lindex sent 0 | cut -d' ' -f2-") },
  { what: "the workers", look: redis("smembers rq:workers") },
];

describeComparison({
  name: "docker-queue",
  project: "queue",
  images: ["queue"],
  deploy: [compose("up -d"), nextJob],
  drills: [
    [
      "queue-update",
      "a named worker and a scheduler are updated, and no job runs twice",
      [raiseVersion, compose("up -d"), ...WORK],
    ],
  ],
});
