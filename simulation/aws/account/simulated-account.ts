import type { Socket } from "node:net";
import type { CloudHooks } from "../provider";
import type { MachineSummary } from "./loopback-cloud";
import type { OwnHost } from "./own-hosts";

/** A host of an existing Mesos cluster on which Terraform installs the launcher. */
export interface ExistingMaster {
  /** Its address or name in the stack. */
  readonly name: string;
  /** Address to which Terraform connects. */
  readonly address: string;
  /** Address at which its Mesos master answers. */
  readonly mesosAddress: string;
}

/** Support for real images on the machines of an account. */
export interface ImageHost {
  /** The reason why this computer cannot run them, if there is one. */
  readonly lacks?: string;
  /** Context for the synth about the images that the user has given. */
  readonly context?: Readonly<Record<string, unknown>>;
  /** Makes the agents run the images from folders that the masters get. Call it before the first machine starts. */
  runFolderImages(): void;
  /** Whether the agents can pull an image. */
  has(name: string): boolean;
  /** Throws what `add` would throw for this name, so that nobody pulls the image in vain. Without it, any name will do. */
  check?(name: string): void;
  /**
   * Lets the agents pull the only image of an archive, under a name.
   *
   * @throws Error if they cannot have a registry with that name
   */
  add(archive: string, name: string): Promise<void>;
}

/** A simulated AWS account whose instances are machines on this host. */
export interface SimulatedAccount {
  /** Functions that the test provider calls when a resource is created, changed or removed. */
  readonly hooks: CloudHooks;
  /** SSH port of every machine: `TF_VAR_ssh_port`. */
  readonly sshPort: number;
  /** All ports on which Terraform can reach the SSH servers. Those that a stack needs are added. */
  readonly sshPorts: Set<number>;
  /** File with the private key for every machine; only its owner can read it. */
  readonly privateKeyFile: string;
  /** Its public half, as one line of `authorized_keys`. */
  readonly publicKey: string;
  readonly images: ImageHost;
  /** Script on those machines that takes the place of the uploaded `adopt-host`; undefined if that itself can run. */
  readonly adoptHost?: string;
  /** Script on this computer that takes the place of the launcher's `fetch-secrets`; undefined if the account answers that itself. */
  readonly fetchSecrets?: string;
  /** The machines that run now. */
  machines(): MachineSummary[];
  /** The SSH server of the machine at an address, public or private, if there is one. Hosts of the user's own answer only on their port. */
  sshServerAt(address: string, port?: number): ((socket: Socket) => void) | undefined;
  /**
   * Provides a machine at this address that only forwards connections, for a bastion that the stacks do not create.
   *
   * @param user one that may log in, besides those of the images on AWS
   * @throws Error when this account cannot provide one
   */
  addBastion(address: string, user?: string): Promise<void>;
  /**
   * Provides a machine for each host of the user's own. A host that has one keeps it.
   *
   * @param hosts masters first
   * @throws Error with the fix, when this account cannot provide one
   */
  addHosts(hosts: readonly OwnHost[]): Promise<void>;
  /**
   * Provides an existing Mesos cluster with these masters.
   *
   * @throws Error when this account cannot provide one
   */
  addCluster(masters: readonly ExistingMaster[]): Promise<void>;
  /** Powers off every machine and removes everything they had; the keys stay. */
  close(): Promise<void>;
}
