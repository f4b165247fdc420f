import type { IncomingMessage } from "node:http";
import type { InstanceMetadata } from "./metadata-service";

/** Faults and other unusual conditions on a machine and around it. */
export interface Circumstances {
  /**
   * Differences of its image, from its first boot on.
   *
   * @default - the lab's
   */
  readonly image?: OddImage;
  /**
   * Web hosts that accept its connections and then break them.
   *
   * @default - none
   */
  readonly hostsGone?: readonly string[];
  /**
   * Web hosts that accept its requests and never answer.
   *
   * @default - none
   */
  readonly hostsSilent?: readonly string[];
  /**
   * Whether its requests to the DNS resolver are lost.
   *
   * @default false
   */
  readonly resolverSilent?: boolean;
  /**
   * Whether the metadata service accepts its requests and never answers.
   *
   * @default false
   */
  readonly metadataSilent?: boolean;
  /**
   * More answers of the metadata service, by path below `meta-data/`.
   *
   * @default - none
   */
  readonly metadata?: InstanceMetadata;
  /**
   * Seconds by which the metadata service's clock is ahead of the machine's, which is the host's.
   *
   * @default 0
   */
  readonly metadataOffSec?: number;
}

/** How an image differs from the lab's. */
export interface OddImage {
  /** A disk from `LabMachine.copyDisk`. The machine starts from a copy of it. */
  readonly disk?: string;
  /** Files, by their path. */
  readonly files?: Readonly<Record<string, string>>;
  /** Value of systemd-nspawn's `--personality`, which changes the output of `uname -m`. */
  readonly personality?: string;
  /** Version of the control groups it boots with; `hybrid` takes them as they are on the host. */
  readonly controlGroups?: "v1" | "v2" | "hybrid";
  /** Size of a separate file system for /var. */
  readonly varMiB?: number;
}

/** Circumstances by the private address of the machine. */
export type CircumstancesByAddress = Map<string, Circumstances>;

/** The key of the circumstances that apply to all machines, unless those of an address override them. */
export const EVERYWHERE = "everywhere";

/** Circumstances of the machine at an address. */
export function circumstancesOf(known: CircumstancesByAddress, address: string): Circumstances {
  return { ...known.get(EVERYWHERE), ...known.get(address) };
}

/** Circumstances of the machine that sent a request. */
export function circumstancesAt(known: CircumstancesByAddress, { socket }: IncomingMessage): Circumstances {
  return circumstancesOf(known, socket.remoteAddress ?? "");
}
