/** A command whose apply writes its argument as the state, and then runs until it gets a signal. */
import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { withStateUpload } from "../../../../client/cluster/state-copy";
import { inSession } from "../../../../cli/deploy/session";

void inSession(["mesos"], {}, "stopped", ({ stop: { signal } }) =>
  withStateUpload("mesos", () => {
    writeFileSync("mesos.tfstate", process.argv[2] ?? "");
    process.stdout.write("applying\n");
    return setTimeout(600_000, undefined, { signal });
  }),
);
