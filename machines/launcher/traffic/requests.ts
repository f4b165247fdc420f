import { bitsOf } from "../../../lib/contracts/networks";
import type { TrafficRequests } from "../../protocol/requests/traffic";
import { servicesOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import { isName } from "../../runtime/model/ids";
import { readRouterSettings } from "../../runtime/router/routes";
import { type Handlers, Refusal } from "../api/handler";
import { Failure } from "../commands/command";
import { behind } from "../commands/routes/await-routes";
import { routerSecret } from "../routes/router";
import { addRules, readRules } from "./rules-file";

/** How long the routers may take to confirm, and the pause between two queries, in seconds. */
const [CONFIRM_SEC, PAUSE_SEC] = [15, 0.25];

const isHosted = (): boolean => true;

export const TRAFFIC_HANDLERS: Handlers<TrafficRequests> = {
  "traffic-rules": {
    isHosted,
    run: async (context) => ({
      now: context.clock.now(),
      rules: readRules(context),
      proxiedPorts: readRouterSettings(context.files, context.paths.routerSettings).proxiedPorts,
    }),
  },
  "add-traffic-rules": {
    isHosted,
    async run(context, { rules }) {
      const wrong = rules.find((rule) => !isValid(rule));
      if (wrong !== undefined) throw new Refusal("bad-request", `this is no rule: ${JSON.stringify(wrong)}`);
      if (routerSecret(context) === undefined) throw new Failure("this cluster has no router");
      await addRules(context, rules);
    },
  },
  "late-routers": {
    isHosted,
    async run(context) {
      const deadline = context.clock.elapsed() + CONFIRM_SEC;
      let late = await behind(context);
      for (; late.length > 0 && context.clock.elapsed() < deadline; late = await behind(context))
        await context.clock.sleep(PAUSE_SEC);
      return late;
    },
  },
};

/** Its texts go into the routers' files. */
function isValid(rule: TrafficRule): boolean {
  const { kind, target, environment, allowed = [], entrances = [], time, until } = rule;
  const [names, networks] =
    kind === "block" ? [[environment ?? "all"], [target]] : [servicesOf(rule), allowed];
  return (
    (kind === "maintenance" || (kind === "block" && until !== undefined)) &&
    [time, until ?? 0].every(Number.isFinite) &&
    names.every(isName) &&
    entrances.every((one) => typeof one === "string") &&
    networks.every((one) => bitsOf(one) !== undefined)
  );
}
