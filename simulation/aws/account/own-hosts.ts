import type { Duplex } from "node:stream";

/** A machine of the user's own that a stack makes a node. A simulation provides another machine in its place. */
export interface OwnHost {
  /** Name by which its cluster knows it. It stays the same machine for as long as it has that name. */
  readonly name: string;
  /** Address or host name to which the stack connects, in lower case. */
  readonly host: string;
  /** Address that `host` has where Terraform runs. */
  readonly address: string;
  readonly port: number;
  /** Users that log in, and may use sudo. */
  readonly users: readonly string[];
  /** Whether connections to the other hosts go through this one. */
  readonly isBastion: boolean;
  /** Address or host name at which other hosts reach a master, in lower case; undefined for an agent. */
  readonly masterAddress?: string;
  /** Text of its `node.env`. */
  readonly settings: string;
}

/** Serves an SSH connection. */
export type SshAccept = (socket: Duplex) => void;

/** The SSH servers of own hosts, by the places at which stacks look for them. Hosts with different ports may share an address. */
export class HostPlaces {
  private places: (readonly [OwnHost, SshAccept])[] = [];

  /** Puts a server at the place of a host. Its earlier places still lead to it, because a destroy may have them from the state. */
  public set(host: OwnHost, accept: SshAccept): void {
    const others = this.places.filter(
      ([{ address, port }]) => address !== host.address || port !== host.port,
    );
    this.places = [...others, [host, accept]];
  }

  /** The server at an address or a host name; without a port, any that is there. */
  public at(address: string, port?: number): SshAccept | undefined {
    const isThere = (one: OwnHost) =>
      [one.address, one.host].includes(address.toLowerCase()) && one.port === (port ?? one.port);
    return this.places.find(([one]) => isThere(one))?.[1];
  }
}

/** A value in the text of a `node.env`. */
export function setting(settings: string, key: string): string | undefined {
  return new RegExp(`^${key}="(.*)"$`, "m").exec(settings)?.[1];
}
