import type { TaskSecret } from "./task-secret";

/** Owner and mode of a file in a task. */
export interface TaskFileOptions {
  /**
   * Permissions, in octal digits like `0440`.
   *
   * @default - everyone in the container can read it, and run it if its source is executable
   */
  readonly mode?: string;
  /**
   * Owner, as numbers: `UID` or `UID:GID`.
   *
   * @default - root
   */
  readonly owner?: string;
}

/** The content of a read-only file or folder in a task. */
export class TaskFile {
  /** A file with this text. The Terraform configuration may contain it, so use `fromSecret` for a secret. */
  public static fromText(text: string, options: TaskFileOptions = {}): TaskFile {
    return new TaskFile({ text }, options);
  }

  /**
   * A file or a folder of your project.
   *
   * @param source its path, absolute or from the project's folder
   */
  public static fromPath(source: string, options: TaskFileOptions = {}): TaskFile {
    return new TaskFile({ source }, options);
  }

  /** A file with a secret, which neither the Terraform configuration nor the state contains. */
  public static fromSecret(secret: TaskSecret, options: TaskFileOptions = {}): TaskFile {
    return new TaskFile({ secret }, options);
  }

  private constructor(
    /** @internal */
    public readonly _content: { text: string } | { source: string } | { secret: TaskSecret },
    /** @internal */
    public readonly _options: TaskFileOptions,
  ) {}
}
