/** The interface between the search and the place where it plays: a simulation or a rehearsal. */
import type { Environment, Images, Password, Person, Service } from "./project";

/** A container that has processes, as its machine sees it. */
export interface Replica {
  /** Differs with each start. */
  readonly id: string;
  readonly environment: Environment;
  readonly service: Service;
  readonly serves: boolean;
  /** Only web has these two. */
  readonly release?: number;
  readonly version?: number;
  readonly isFlaky?: boolean;
}

export interface Visitor {
  readonly password?: Password;
  /** Whether the request comes from outside the office. */
  readonly isOutside?: boolean;
}

export interface Answer {
  /** 0 if nothing answers. */
  readonly status: number;
  /** That of the replica which has answered. */
  readonly release?: number;
  readonly isStored?: boolean;
}

/** A cancelled job is killed with its Terraform, and the state that this has written is lost. */
export type Mishap = "Ctrl-C" | "kill -9" | "a cancelled job" | "a broken connection";

export interface Running {
  /** The exit code. */
  readonly ended: Promise<number>;
  suffer(mishap: Mishap): void;
}

export interface Ground {
  /** The folder with the sources of each person. */
  readonly root: string;
  /** The images of all synths so far. */
  readonly images: Images;
  /** Whether its router enforces the networks of a route. */
  readonly knowsNetworks: boolean;
  /** The time in seconds since 1970. */
  now(): number;
  sleep(seconds: number): Promise<void>;
  /** Starts `npx cdktf-mesos` in the clone of a person. */
  start(
    person: Person,
    words: readonly string[],
    variables: Readonly<Record<string, string>>,
    onLine: (line: string) => void,
  ): Running;
  replicas(): Replica[];
  /** Sends a request to the router. With a record, web writes that to the store. */
  visit(environment: Environment, visitor: Visitor, record?: string): Promise<Answer>;
  /** The records in the data of a store; undefined if it does not run. */
  records(environment: Environment): readonly string[] | undefined;
}
