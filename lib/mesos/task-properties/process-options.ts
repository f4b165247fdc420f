/** Where a task's program starts, and how it is stopped. */
export interface ProcessOptions {
  /**
   * Folder in which the program starts, an absolute path. It is created if the image lacks it.
   *
   * @default - that of the image, or `/`
   */
  readonly workingDirectory?: string;
  /**
   * Signal that stops the task, like `SIGQUIT`. Only the main process gets it.
   *
   * @default - SIGTERM to every process; since `DefaultsVersion.V7` the image's `STOPSIGNAL`, or else SIGTERM, to the main process
   */
  readonly stopSignal?: string;
}
