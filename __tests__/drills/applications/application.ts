import type { ComposeServiceOptions } from "../../../lib";
import type { Browser } from "./browser";

/** A replacement of a text in a file of a project. */
export interface Edit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** A mounted file with the word `as-shipped`, which both the application and an update change. */
export interface Conflict {
  readonly file: string;
  /** Makes the application write the file. */
  readonly write: (browser: Browser) => Promise<unknown>;
  /** @throws Error unless the file has what was written */
  readonly check: (browser: Browser) => Promise<unknown>;
}

/** An application of other authors, and how people use it. All its passwords begin with `canary`. */
export interface Application {
  /** Its name in the cluster, and its folder in `projects`. */
  readonly name: string;
  readonly url: string;
  /** The stages of `images/context/Dockerfile`, by the names that its files use. */
  readonly images: Readonly<Record<string, string>>;
  /** Its services that must always run. No others may. */
  readonly servers: readonly string[];
  readonly options?: Record<string, ComposeServiceOptions>;
  /** Generates the files to which those in `projects` are added. */
  readonly generate?: (folder: string, builderEnv: NodeJS.ProcessEnv) => void;
  /** The steps of its owner after the first deploy. */
  readonly setUp?: (browser: Browser) => Promise<unknown>;
  /** Stores a word like `entry1`. */
  readonly store: (browser: Browser, entry: string) => Promise<unknown>;
  /** Returns a text with all stored words. */
  readonly read: (browser: Browser) => Promise<string>;
  /** A mounted file with the word `release-1`, how to get a text that shows it, and the servers that its change restarts. */
  readonly release: {
    readonly file: string;
    readonly read: (browser: Browser) => Promise<string>;
    readonly restarts: readonly string[];
  };
  readonly conflict?: Conflict;
  /** A mistake with which an update of this service must fail. */
  readonly mistake: Edit & { readonly service: string };
}
