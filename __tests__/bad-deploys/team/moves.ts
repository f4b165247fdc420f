/** Chooses the random commands of two people. They follow from the seed alone, whatever the results of earlier ones. */
import type { Random } from "../../launcher/simulation/world/random";
import type { Mishap } from "./ground";
import { type Environment, ENVIRONMENTS, nameIn, PASSWORDS, PEOPLE, type Person, SERVICES } from "./project";

export type Edit =
  | "code"
  | "setting"
  | "port"
  | "password"
  | "networks"
  | "crash"
  | "canary"
  | "flaky"
  | "policy"
  | "correction"
  | "revert";

/** In a branch, each of them allows all, and only the job differs. */
const POLICY_EDITS = ["job", "job", "job", "failing", "only staging"] as const;
export type PolicyEdit = (typeof POLICY_EDITS)[number];

/** So many seconds after a command has printed so many lines. */
export interface Moment {
  readonly lines: number;
  readonly seconds: number;
}

/** One command. */
export interface Move {
  readonly person: Person;
  /** The one that the person means. */
  readonly environment: Environment;
  /** In `releases --at`, a number is the share of the last round that had passed at that time. */
  readonly words: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly edits?: readonly Edit[];
  /** The details of those edits. */
  readonly dice?: {
    readonly password: (typeof PASSWORDS)[number] | undefined;
    readonly isInCode: boolean;
    readonly policy: PolicyEdit;
  };
  readonly hasDefaultTimeout?: boolean;
  readonly mishap?: Moment & { readonly kind: Mishap };
}

export interface Round {
  readonly first: Move;
  /** The colleague's command, which begins while the first one runs. */
  readonly second?: Move & { readonly after: Moment };
  /** Whether the advice of failed commands is followed now. Otherwise the next round finds what they have left. */
  readonly recovers: boolean;
}

/** The settings that differ between a simulation and a rehearsal, where time is scarce. */
export interface Mix {
  /** The weight of deploys. Those of all other commands add up to 80. */
  readonly deploys: number;
  readonly destroys: number;
  /** That of `deploy --data-from production`, in the other environments. */
  readonly copies: number;
  /** The chance that a deploy or a destroy is a job that gets cancelled, beyond its usual mishaps. */
  readonly cancels?: number;
  /** The chance that a deploy turns the canary on or off, and that it brings a version with errors. It needs steady visitors. */
  readonly canaries?: number;
  /** The chance that a version which crashes gets the default time to start. */
  readonly defaultTimeoutChance: number;
  /** The longest time for which the container of `run` stays. */
  readonly longestRunSec: number;
  readonly longestPauseSec: number;
}

export const SHELL_VARIABLE = "CDKTF_MESOS_ENVIRONMENT";

/** Stands for the repository of restic. */
export const REPOSITORY = "$REPOSITORY";

const WEIGHTS = {
  scale: 13,
  stop: 7,
  start: 10,
  restart: 8,
  rollback: 7,
  run: 7,
  backup: 8,
  restore: 11,
  releases: 9,
};

type Kind = keyof typeof WEIGHTS | "deploy" | "destroy" | "copy";

/** About how many lines the longer commands print. */
const LINES: Partial<Record<Kind, number>> = { deploy: 16, restore: 7, copy: 36 };

export class Moves {
  /** The environments that the last of their deploys and destroys has meant to exist. */
  private readonly deployed = new Set<Environment>(["production"]);
  private readonly backedUp = new Set<Environment>();
  private last?: Move;

  constructor(
    private readonly random: Random,
    private readonly mix: Mix,
  ) {}

  public next(): Round {
    const { random, last } = this;
    const [one, other] = random.shuffled(PEOPLE) as [Person, Person];
    const environment = last && random.chance(0.6) ? last.environment : random.pick(ENVIRONMENTS);
    const kind = this.kindIn(environment);
    const first = (this.last = this.move(one, environment, kind));
    const recovers = random.chance(0.7);
    if (!random.chance(0.4)) return { first, recovers };
    const near = kind === "copy" && random.chance(0.5) ? "production" : environment;
    const beside = random.chance(0.8) ? near : random.pick(ENVIRONMENTS);
    const isSame = beside === environment && random.chance(0.25);
    const second = this.move(other, beside, isSame ? kind : this.kindIn(beside));
    return { first, second: { ...second, after: this.moment(kind) }, recovers };
  }

  private kindIn(environment: Environment): Kind {
    const { random, mix } = this;
    if (!this.deployed.has(environment) && random.chance(0.85)) return random.chance(0.4) ? "copy" : "deploy";
    const copy = environment === "production" ? 0 : mix.copies;
    const destroy = { production: 0, staging: mix.destroys / 2, "pr-5": 2 * mix.destroys }[environment];
    const weights = Object.entries({ ...WEIGHTS, deploy: mix.deploys, destroy, copy }) as [Kind, number][];
    let left = random.between(
      0,
      weights.reduce((sum, [, weight]) => sum + weight, 0),
    );
    const kind = weights.find(([, weight]) => (left -= weight) < 0)?.[0] ?? "deploy";
    return kind === "restore" && !this.backedUp.has(environment) && random.chance(0.9) ? "backup" : kind;
  }

  private move(person: Person, environment: Environment, kind: Kind): Move {
    const { random } = this;
    const command = kind === "copy" ? "deploy" : kind;
    const isOfStack = command === "deploy" || command === "destroy";
    const variables: Record<string, string> = {};
    const how = random.between(0, 1);
    // The person has forgotten the variable, and names the environment.
    if (how < 0.08)
      variables[SHELL_VARIABLE] = random.pick(ENVIRONMENTS.filter((one) => one !== environment));
    else if (how < 0.25) variables[SHELL_VARIABLE] = environment;
    const isNamed = how < 0.08 || (how >= 0.25 && environment !== "production") || random.chance(0.2);
    const name = isNamed ? [...(isOfStack ? [] : ["--stack"]), environment] : [];
    if (kind === "backup") this.backedUp.add(environment);
    if (command === "deploy") this.deployed.add(environment);
    if (kind === "destroy") this.deployed.delete(environment);
    const words = [command, ...name, ...this.argumentsOf(kind, environment, variables)];
    const kinds: Mishap[] = ["Ctrl-C", "kill -9", "a broken connection", "a broken connection"];
    if (isOfStack) kinds.push("a cancelled job");
    let mishap = random.chance(kind === "copy" ? 0.45 : 0.22)
      ? { kind: random.pick(kinds), ...this.moment(kind) }
      : undefined;
    if (isOfStack && this.mix.cancels && random.chance(this.mix.cancels))
      mishap = { kind: "a cancelled job", ...this.moment(kind) };
    return { person, environment, words, variables, mishap, ...(command === "deploy" && this.edits()) };
  }

  private argumentsOf(kind: Kind, environment: Environment, variables: Record<string, string>): string[] {
    const { random, mix } = this;
    const [service, volume] = [random.pick(SERVICES), nameIn(environment, "data")];
    switch (kind) {
      case "deploy":
      case "destroy":
        return ["--auto-approve"];
      case "copy": {
        const words = ["--data-from", "production", "--auto-approve"];
        if (!random.chance(this.backedUp.has("production") ? 0.4 : 0.05)) return words;
        variables.RESTIC_REPOSITORY = REPOSITORY;
        return [...words, "--backup", "latest"];
      }
      case "scale":
        return [`web=${random.pick([1, 1, 2, 3])}`];
      case "start":
        return random.chance(0.7) ? [] : [service];
      case "stop":
      case "restart":
        return [service];
      case "rollback":
        return ["web"];
      case "run":
        return [service, "sleep", `${Math.round(random.period(1, mix.longestRunSec))}`];
      case "backup":
        return [volume, "--to", REPOSITORY];
      case "restore":
        if (random.chance(0.8)) return [volume, "--from", REPOSITORY, "--auto-approve"];
        variables.RESTIC_REPOSITORY = REPOSITORY;
        return [volume];
      case "releases":
        return ["--json", "--at", random.between(0, 1).toFixed(2)];
    }
  }

  private edits(): Pick<Move, "edits" | "dice" | "hasDefaultTimeout"> {
    const { random } = this;
    const chances = {
      code: 0.5,
      setting: 0.2,
      port: 0.2,
      password: 0.4,
      networks: 0.3,
      crash: 0.3,
      policy: 0.4,
    };
    const edits = (Object.keys(chances) as (keyof typeof chances)[]).filter((one) =>
      random.chance(chances[one]),
    );
    const mended: Edit[] = random.chance(0.8) ? [random.chance(0.7) ? "correction" : "revert"] : [];
    const { canaries } = this.mix;
    const ofCanaries = (["canary", "flaky"] as const).filter(() => canaries && random.chance(canaries));
    return {
      edits: [...mended, ...edits, ...ofCanaries],
      dice: {
        password: random.pick([undefined, undefined, ...PASSWORDS]),
        isInCode: random.chance(0.6),
        policy: random.pick(POLICY_EDITS),
      },
      hasDefaultTimeout: random.chance(this.mix.defaultTimeoutChance),
    };
  }

  private moment(kind: Kind): Moment {
    const lines = Math.floor(this.random.between(0, LINES[kind] ?? 3));
    return { lines, seconds: this.random.period(0.02, this.mix.longestPauseSec) };
  }
}
