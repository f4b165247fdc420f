import type { Application, Service } from "./application";
import type { SlowLink } from "./slow-link";

/** A program with its server, to which it deploys the application. */
export interface Side {
  readonly application: Application;
  readonly link: SlowLink;
  /** Where each service answers, without the link's delay. */
  readonly urls: Readonly<Record<Service, string>>;
  /** Arguments of a deploy, and of one that follows an edit of the source file. */
  readonly deploy: string;
  readonly build: string;
  /** Runs the program, which must succeed, and returns its output. */
  run(args: string): Promise<string>;
}
