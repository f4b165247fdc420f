/** Protocol of a published port. */
export enum PortProtocol {
  TCP = 0,
  UDP = 1,
}

/** A port of the cluster that leads to a port of a task, wherever it runs. */
export interface PublishedPort {
  /** Port at which the cluster accepts connections. */
  readonly port: number;
  /** Networks that may connect, like `203.0.113.0/24`; `0.0.0.0/0` is everyone. */
  readonly cidrs: string[];
  /**
   * Port at which the task listens.
   *
   * @default - the same as `port`
   */
  readonly taskPort?: number;
  /**
   * Its protocol.
   *
   * @default PortProtocol.TCP
   */
  readonly protocol?: PortProtocol;
}
