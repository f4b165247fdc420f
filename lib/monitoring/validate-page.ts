import { Token } from "cdktf";
import type { Construct, IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { invalid } from "../private/value-checks";
import type { MonitoringChart } from "./monitoring-props";
import type { TaskRoute } from "../task/properties/task-route";
import { refuseUnknown, validateKind } from "../private/property-kinds";

/** All charts together are part of one environment variable, whose size Linux limits. */
const LONGEST = 1000;

/** Refuses texts that would not arrive on the page. */
export function validateCharts(scope: IConstruct, charts: readonly MonitoringChart[]): void {
  for (const { title, query } of charts) {
    for (const [property, text] of Object.entries({ title, query })) {
      if (!Token.isUnresolved(text) && text.length <= LONGEST) continue;
      const rule = `be a text of at most ${LONGEST} characters that is known at synth`;
      throw invalid(scope, `charts.${property}`, rule, text);
    }
  }
}

/**
 * Refuses a route that would show the metrics to strangers, or with which the page would not find its files. The task checks the rest.
 *
 * @throws ValidationError naming the property and the fix
 */
export function validatePageRoute(scope: Construct, route: TaskRoute): void {
  validateKind(scope, "route", route, { kind: "object" });
  refuseUnknown(scope, "route", route, ["host", "password", "user", "cidrs", "certificate"]);
  const { host, password, certificate } = route;
  validateKind(scope, "route.host", host, { kind: "text", isRequired: true });
  if (host?.startsWith("*")) throw invalid(scope, "route.host", "be one name, to which messages link", host);
  if (password === undefined) {
    throw new ValidationError(
      scope,
      "'route.password' must be given, got nothing; Prometheus asks for none, so anyone could read all metrics",
    );
  }
  if (certificate?._kind === "none") {
    throw new ValidationError(
      scope,
      "'route.certificate' must not be RouteCertificate.none(), as the password needs HTTPS; leave it out, or use .own(…)",
    );
  }
}
