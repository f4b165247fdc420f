import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { ACCESS_EVENTS, shareAddress } from "./events";
import { Office } from "./office";

/** Hosts with logins of their own, behind a jump host and an HTTP proxy, which change their addresses. */
export const REACHED_HOSTS: Part = { drills: ACCESS_EVENTS, play };

function play(options: RunOptions): Promise<Run> {
  const events = chosen(ACCESS_EVENTS, options);
  return playInLab(options, async (place) => {
    const { step, interrupt } = place;
    const office = await Office.open(place, options);
    const hosts = [office.master, office.agent];
    const before = await footprints(hosts);
    const title =
      "both stacks are deployed through a jump host and a proxy, with a port, user and key for each machine";
    const isDeployed = await step(title, async () => {
      office.declare();
      await office.cdktf("deploy");
      await takeAddresses(hosts);
      await office.cluster.remember();
    });
    for (const event of isDeployed ? events : []) {
      if (!interrupt.happened) await step(event.title, () => event.play(office));
    }
    await place.keepLogsOfFailure();
    await step(
      "a destroy finds hosts that have moved since the last deploy, and leaves them as they were",
      async () => {
        // Without a deploy, it would still go through the jump host.
        if (events.some(({ name }) => name === "shared-address")) shareAddress(office, 2401);
        await office.cdktf("destroy");
        await changedSince(hosts, before);
      },
    );
  });
}
