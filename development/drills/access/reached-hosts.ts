import { keepAllLogs } from "../../../tools/simulation/lab/machine-logs";
import { inLab } from "../../../tools/simulation/lab/run-lab";
import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { allWell, type Outcome, recorder } from "../outcome";
import { chosen, type Part, type Run, type RunOptions } from "../part";
import { ACCESS_EVENTS, shareAddress } from "./events";
import { Office } from "./office";

/** Hosts with logins of their own, behind a jump host and an HTTP proxy, which change their addresses. */
export const REACHED_HOSTS: Part = { drills: ACCESS_EVENTS, play };

async function play(options: RunOptions): Promise<Run> {
  const { source, print } = options;
  const outcomes: Outcome[] = [];
  const run = recorder(outcomes, print);
  const succeeded = await inLab(options, async (place) => {
    const office = await Office.open(place, options).catch(async (error: unknown) => {
      await place.lab.close();
      throw error;
    });
    try {
      const hosts = [office.master, office.agent];
      const before = await footprints(hosts);
      const title =
        "both stacks are deployed through a jump host and a proxy, with a port, user and key for each machine";
      const isDeployed = await run(title, async () => {
        office.declare();
        await office.cdktf("deploy");
        await takeAddresses(hosts);
        await office.cluster.remember();
      });
      for (const event of isDeployed ? chosen(ACCESS_EVENTS, options) : []) {
        if (!place.interrupt.happened) await run(event.title, () => event.play(office));
      }
      if (!allWell(outcomes)) await keepAllLogs(place.lab, source, print);
      await run(
        "a destroy finds hosts that have moved since the last deploy, and leaves them as they were",
        async () => {
          // Without a deploy, it would still go through the jump host.
          if (chosen(ACCESS_EVENTS, options).some(({ name }) => name === "shared-address"))
            shareAddress(office, 2401);
          await office.cdktf("destroy");
          await changedSince(hosts, before);
        },
      );
    } finally {
      await office.project.close();
    }
    return allWell(outcomes);
  });
  return { succeeded, outcomes };
}
