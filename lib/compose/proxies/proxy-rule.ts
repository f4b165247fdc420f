/** The model into which the settings of each kind of proxy are read. */
import type { TaskRoute } from "../../task/properties/task-route";
import type { ComposeService } from "../planning/service";
import type { Level, Topic } from "../reading/findings";
import type { Match } from "./matches";
import type { MountedFiles } from "./mounted-files";
import type { Setting, Settings } from "./settings";

/** The properties of a route, with its secrets as they are. */
export interface ProxyRoute extends TaskRoute {
  /** Names of the headers whose values must stay out of the state. */
  readonly secretHeaders?: readonly string[];
  /** The setting from which `redirectTo` comes. */
  readonly redirectOrigin?: Setting;
}

/** Some requests, and what a proxy does with them. */
export interface ProxyRule {
  /** The service that gets them; none if the proxy answers itself. */
  readonly service?: ComposeService;
  readonly origin: Setting;
  readonly match: Match;
  /** Of the rules for a request, those of the highest rank count, and of these the one with the highest priority. */
  readonly rank: number;
  readonly priority: number;
  readonly hasTls: boolean;
  /** Beginnings of paths that get another route than the rest. */
  readonly parts?: readonly string[];
  /** Whether nothing is lost if other rules take all its requests. */
  readonly isSpare?: boolean;
  /**
   * The route for some of its requests; none if they reach no service.
   *
   * @throws Refusal
   */
  routeFor(requests: Match): ProxyRoute | undefined;
}

/** The application around a proxy. */
export interface Surroundings {
  /** None if it runs outside the file. */
  readonly proxy?: ComposeService;
  readonly files: MountedFiles;
  /** All services of the file, also those that are left out. */
  readonly services: readonly ComposeService[];
  readonly projectName: string;
  labelsOf(service: ComposeService): Settings;
  /** Whether a service runs, and has no `routes` of its own. */
  takesRoutes(service: ComposeService): boolean;
  /** The TCP ports of a service and its image in ascending order; none if neither the file nor the image could tell. */
  portsOf(service: ComposeService): readonly number[] | undefined;
  report(
    level: Level,
    service: ComposeService | undefined,
    setting: Setting,
    text: string,
    topic?: Topic,
  ): void;
  /** Runs an action, and reports its `Refusal`. */
  attempt<Result>(service: ComposeService | undefined, action: () => Result): Result | undefined;
}

/** All that is read of one proxy. */
export interface ReadProxy {
  readonly rules: readonly ProxyRule[];
  /** The mail address of its account at the certificate authority. */
  readonly email?: Setting;
}
