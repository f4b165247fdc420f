import type { TaskSecret } from "./task-secret";

/** Owner and mode of a file in a task. */
export interface TaskFileOptions {
  /**
   * Permissions, in octal digits like `0440`. In a folder, they apply to every file, and anyone who may read those may enter the folders.
   *
   * @default - everyone in the container can read it, and run it if its source is executable
   */
  readonly mode?: string;
  /**
   * Owner, as numbers: `UID` or `UID:GID`. In a folder, it applies to everything.
   *
   * @default - root, or the task's user if you set `mode`
   */
  readonly owner?: string;
}

/** The content of a read-only file or folder in a task. */
export class TaskFile {
  /**
   * A file with this text, in UTF-8. Use `fromSecret` for a secret.
   *
   * @param text may have Terraform values anywhere, which the state then contains. So a sensitive variable is refused
   */
  public static fromText(text: string, options: TaskFileOptions = {}): TaskFile {
    return new TaskFile({ text }, options);
  }

  /**
   * A file or a folder of your project, which the synth reads. `cdk.tf.json` and the state get only its hash. The content is in
   * `cdktf.out` and on the masters, where only you and root can read it.
   *
   * Symbolic links in a folder stay links, which lead to paths in the container, so nothing outside the folder is uploaded. Sockets, pipes
   * and devices are left out. So is a file from which the program reads secrets, if it is another environment's, or would be served.
   *
   * @param source its path, absolute or from the project's folder. It may be a named pipe that a password manager serves
   */
  public static fromPath(source: string, options: TaskFileOptions = {}): TaskFile {
    return new TaskFile({ source }, options);
  }

  /**
   * A file with a secret, which neither the Terraform configuration nor the state contains. Agents keep it only in memory, and it is in no
   * variable or argument.
   */
  public static fromSecret(secret: TaskSecret, options: TaskFileOptions = {}): TaskFile {
    return new TaskFile({ secret: secret?._inFile ?? secret }, options);
  }

  /**
   * The same as `fromPath`, for a caller that knows more about the container.
   *
   * @param isSecret whether a file in the folder is left out
   * @internal
   */
  public static _fromMount(source: string, isSecret?: (file: string) => boolean): TaskFile {
    return new TaskFile({ source, isSecret }, {});
  }

  private constructor(
    /** @internal */
    public readonly _content:
      { text: string } | { source: string; isSecret?: (file: string) => boolean } | { secret: TaskSecret },
    /** @internal */
    public readonly _options: TaskFileOptions,
  ) {}
}
