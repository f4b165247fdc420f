/** Before `V10`, the name of a service decides whether it is a job, and all other services start again whenever they end. */
import type { ComposeService } from "../planning/service";
import type { Path } from "../reading/tree";

/** Names of services that prepare something and end. */
const RUNS_ONCE =
  /(?:^|[._-])(?:migrat(?:e|ions?|or)|init(?:db)?|setup|seed(?:er)?|create-?buckets?)(?:$|[._-])/i;

/** Whether a service is taken for a job. If so, it warns. */
export function isJobByName(service: ComposeService): boolean {
  const { name, keys } = service;
  if (
    !RUNS_ONCE.test(name) ||
    seemsToServe(service) ||
    /^(?:always|unless-stopped)$/.test(keys.restart ?? "")
  )
    return false;
  service.reportRisk(
    [],
    "by its name, it is a job that runs once; if it keeps running, the deploy fails unless you set the property job to false",
  );
  return true;
}

/**
 * Warns of a task that Docker would not start again after an exit with 0. Most servers have no `restart`, so without that key only a
 * service with a command of its own and no ports gets the warning.
 *
 * @param path the key with its policy, if it has one
 */
export function reportEndlessRestarts(service: ComposeService, path: Path | undefined): void {
  const { keys, options } = service;
  const mayEnd = (keys.command ?? keys.entrypoint) !== undefined && !seemsToServe(service);
  if (options.job === undefined && (path !== undefined || mayEnd))
    service.reportRisk(
      path ?? [],
      "unlike in Docker, it starts again if it exits with 0, unless you set the property job",
    );
}

function seemsToServe({ keys, options }: ComposeService): boolean {
  return [keys.ports, keys.expose, keys.healthcheck?.test, options.routes, options.publishedPorts].some(
    (one) => one?.length,
  );
}
