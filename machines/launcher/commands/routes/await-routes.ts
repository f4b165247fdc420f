import type { WaitEvent } from "../../../protocol/requests/waits";
import { portKey, type Uncertified, routeKey } from "../../../../lib/contracts/router";
import { parseJson } from "../../../runtime/model/definition";
import { hostOf } from "../../../runtime/model/mesos-json";
import { callLeader } from "../../feed/call-leader";
import { readShared, routersAmong } from "../../routes/router";
import { parseRouting, routesFile, routesIn } from "../../routes/service-routes";
import { WaitEnd } from "../../updates/awaited";
import type { Context } from "../command";

/** On a large cluster, a message names only some of the routers that have not confirmed. */
const NAMED_ROUTERS = 20;

/** Waits until the routers serve the routes and replicas of a service, and reports on its certificates. */
export async function awaitRoutes(
  context: Context,
  name: string,
  emit: (event: WaitEvent) => void,
): Promise<void> {
  await awaitRouters(context);
  const line = context.files.read(routesFile(context, name)) ?? "";
  const routes = routesIn(context, [line]);
  emit({
    kind: "routed",
    text: `the routers serve ${name} at ${[...routes.map(routeKey), ...(parseRouting(line)?.ports ?? []).map(portKey)].join(", ")}`,
  });
  if (readShared(context, "names")?.trim())
    await reportCertificates(
      context,
      routes.flatMap(({ host }) => host ?? []),
      emit,
    );
}

async function awaitRouters(context: Context): Promise<void> {
  const { clock, periods } = context;
  const begin = clock.elapsed();
  for (let late = await behind(context); late.length > 0; late = await behind(context)) {
    if (clock.elapsed() - begin >= periods.ROUTERS_SEC) {
      const after = `after ${periods.ROUTERS_SEC}s the routers of these agents do not serve it`;
      const advice =
        "another program may use port 80 or 443; to see why, run there: sudo journalctl -n 20 -u 'mesos-router*'";
      // The task itself runs, so its previous version would not help.
      throw new WaitEnd("unfinished", `it runs, but ${after}: ${late.join(" ")}`, {
        lines: [advice],
        brief: [advice],
      });
    }
    // The leader waits for confirmations itself, and a router that has just started is nearly there.
    await clock.sleep(clock.elapsed() - begin < 1 ? 0.125 : 1);
  }
}

/** The routers that have not confirmed the current tables. */
export async function behind(context: Context): Promise<string[]> {
  const view = await context.launcher.view(context.periods.VIEW_SEC);
  if (view.leader === undefined) return ["any agent"];
  const confirmed = new Set((await callLeader(context, view, { awaitsRouters: true }))?.confirmed);
  // Agents that are lost have no router that answers.
  return routersAmong(context, view.agents)
    .filter(({ isActive, endpoint }) => isActive && !confirmed.has(hostOf(endpoint)))
    .slice(0, NAMED_ROUTERS)
    .map(({ hostname }) => hostname);
}

/** A name may point elsewhere for days, so a missing certificate fails nothing. */
async function reportCertificates(
  context: Context,
  hosts: readonly string[],
  emit: (event: WaitEvent) => void,
): Promise<void> {
  const { clock, periods } = context;
  const begin = clock.elapsed();
  let lacking = await uncertified(context, hosts);
  while (clock.elapsed() - begin < certificateTimeoutSec(lacking, periods.CERTIFICATE_SEC)) {
    await clock.sleep(2);
    lacking = await uncertified(context, hosts);
  }
  if (lacking.length === 0) return;
  for (const { host, reason } of lacking)
    emit({ kind: "uncertified", host, reason, text: `${host} has no certificate yet: ${reason}` });
  context.log("the masters keep trying, and HTTP works meanwhile; for news, run: npx cdktf-mesos status");
}

function certificateTimeoutSec(lacking: readonly Uncertified[], orderSec: number): number {
  if (lacking.some(({ awaits }) => awaits === "order")) return orderSec;
  // The leading master may have asked before the routers served the name.
  return lacking.some(({ awaits }) => awaits === "routers") ? orderSec / 3 : 0;
}

/** Those of these names that lack a certificate, each with the reason. */
async function uncertified({ processes, paths }: Context, hosts: readonly string[]): Promise<Uncertified[]> {
  const { stdout } = await processes.run(`${paths.router}/bin/router-status`, []);
  const status = parseJson<{ uncertified?: Uncertified[] }>(stdout);
  return (status?.uncertified ?? []).filter(({ host }) => hosts.includes(host));
}
