/** Where a task's program starts, and how it is stopped. */
export interface ProcessOptions {
  /**
   * Folder in which the program starts, an absolute path. If the image lacks it, it is created and belongs to root, as in Docker.
   *
   * @default - the image's `WORKDIR`, or `/`
   */
  readonly workingDirectory?: string;
  /**
   * Signal that stops the task: a name like `SIGQUIT`, `QUIT` or `SIGRTMIN+3`, or a number from 1 to 64.
   *
   * Only the main process gets it. When that exits, or after `killGraceSec`, all processes of the task are killed. A shell does not pass
   * signals on, so end a `shellCommand` with `exec PROGRAM`.
   *
   * @default - the image's `STOPSIGNAL`, or else SIGTERM; with `plainMesos`, every process gets SIGTERM
   */
  readonly stopSignal?: string;
}
