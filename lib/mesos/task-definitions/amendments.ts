import { sha256 } from "../../private/hash";
import type { TaskSpec } from "../task-properties/task-rules";
import { definitionText } from "./task-definition";

/**
 * Additions that the launchers make to the definitions of services. They are not part of a definition's hash, so a change restarts no
 * task: it takes effect when the task next starts.
 */
export class Amendments {
  private readonly infos = new Map<string, object>();
  private readonly users = new Map<string, string>();

  /** @param specs the services declared so far */
  constructor(private readonly specs: () => readonly TaskSpec[]) {}

  /** Replaces fields in the TaskInfo of a service. Lists are replaced as a whole, labels cannot be. */
  public set(taskName: string, info: object): void {
    this.infos.set(taskName, info);
  }

  /** Sets the user of a service that has no `user`, instead of that of its image. It applies to definitions that are installed later. */
  public setUser(taskName: string, user: string): void {
    this.users.set(taskName, user);
  }

  /** A line for each service with its name and its amendment in JSON, which is `{}` if there is nothing to add. */
  public text(): string {
    return this.lines()
      .map((line) => `${line}\n`)
      .join("");
  }

  /** Hash that stays the same while services without an amendment are added or removed. */
  public hash(): string {
    return sha256(
      this.lines()
        .filter((line) => !line.endsWith(" {}"))
        .join("\n"),
    );
  }

  private lines(): string[] {
    return this.specs().map(({ taskName }) => {
      const restarts = this.restartedAfter(taskName).join(" ");
      const amendment = {
        info: this.infos.get(taskName),
        user: this.users.get(taskName),
        restarts: restarts === "" ? undefined : restarts,
      };
      return `${taskName} ${definitionText(amendment)}`;
    });
  }

  private restartedAfter(taskName: string): string[] {
    const follows = ({ links }: TaskSpec) =>
      links.some((link) => link.taskName === taskName && link.restartAfter === true);
    return this.specs()
      .filter(follows)
      .map((spec) => spec.taskName);
  }
}
