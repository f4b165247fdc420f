import { withContainer } from "../compose/planning/container";
import type { PlannedService } from "../compose/planning/plan";
import type { ComposeService, Properties } from "../compose/planning/service";
import { type WebPort, webPortsOf } from "../compose/web-port";

/** The published port that looks most like that of the application's web page; none if the file's proxy decides. */
export function webPortOf(services: readonly PlannedService[]): WebPort | undefined {
  return webPortsOf(services)[0];
}

/** The capabilities that a service keeps, and whether its root is read-only. It reports what a task cannot get. */
export function rightsOf(service: ComposeService): Properties {
  return withContainer(service, undefined, {});
}
