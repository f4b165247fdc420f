import * as path from "node:path";
import type { Duplex } from "node:stream";
import type { NamespaceMode } from "../aws/account/namespace";
import { addUser, authorize, HOMES } from "./authorized-keys";
import { Machine } from "./machine";
import { type Forwarding, SshServer } from "./ssh-server";

/** Options for starting bastions. */
export interface BastionOptions {
  /** Folder for the machines of a rehearsal. */
  readonly directory: string;
  readonly mode: NamespaceMode;
  /** The key that may log in. */
  readonly publicKey: string;
  readonly forwardTo: Forwarding;
}

/** A machine that forwards connections, at the addresses of all bastions that the rehearsed stacks do not create. */
export class Bastions {
  private readonly addresses = new Set<string>();
  private machine: Promise<Machine> | undefined;
  private server: SshServer | undefined;

  constructor(private readonly options: BastionOptions) {}

  /** Gives the machine another address, and another user. The first call boots it. */
  public async add(address: string, user = "root"): Promise<void> {
    this.machine ??= this.boot();
    addUser((await this.machine).root, user, this.options.publicKey);
    this.addresses.add(address);
  }

  /** The bastion that accepts SSH connections at an address, if there is one. */
  public at(address: string): ((socket: Duplex) => void) | undefined {
    return this.addresses.has(address) ? (socket) => this.server?.accept(socket) : undefined;
  }

  /** Removes the machine. */
  public async powerOff(): Promise<void> {
    this.server?.close();
    await (await this.machine)?.powerOff();
  }

  private async boot(): Promise<Machine> {
    const { directory, mode, publicKey, forwardTo } = this.options;
    const machine = await Machine.boot({ directory: path.join(directory, "bastion"), name: "bastion", mode });
    authorize(machine.root, HOMES, publicKey);
    this.server = new SshServer(machine, forwardTo);
    return machine;
  }
}
