/** The options of `new` that describe the cluster, and their parsers, which also check the answers on a terminal. */
import { isIPv4 } from "node:net";
import { domainToASCII } from "node:url";
import { parseNetwork } from "../../lib/contracts/ipv4";
import { parser, type Parser } from "../command-line/parsers";

/** A host as the user wrote it. It may be an alias of `~/.ssh/config`. */
export interface Destination {
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
}

/** Each member is the option of that name. */
export interface ClusterOptions {
  readonly host?: readonly Destination[];
  readonly hosts?: boolean;
  readonly key?: string;
  readonly keyPair?: string;
  readonly region?: string;
  readonly address?: readonly string[];
  readonly domain?: string;
  readonly backup?: string;
  readonly public?: boolean;
  readonly minimal?: boolean;
}

const DESTINATION = /^(?:ssh:\/\/)?(?:([a-z_][\w.-]*)@)?(\w[\w.-]{0,252})(?::([1-9]\d{0,4}))?$/i;

/** Reads `[USER@]HOST[:PORT]`. */
export function readDestination(text: string): Destination | undefined {
  const [, user, host, port] = DESTINATION.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535 || (/^[\d.]+$/.test(host) && !isIPv4(host)))
    return undefined;
  return { host, user, port: port === undefined ? undefined : Number(port) };
}

export const destination: Parser<Destination> = parser(
  "[USER@]HOST[:PORT] with an IPv4 address or a name, like admin@203.0.113.7",
  readDestination,
);

/** Returns a CIDR, also for an address. */
export const network: Parser<string> = parser(
  "an IPv4 address or network, like 198.51.100.4 or 192.168.1.0/24. To admit visitors over IPv6, add their network to router.cidrs in main.ts afterwards",
  (text) => [text, `${text}/32`].find(parseNetwork),
);

const DOMAIN = /^(?=.{1,253}$)(?:(?!-)[a-z\d-]{1,63}(?<!-)\.)+[a-z][a-z\d-]{1,62}(?<!-)$/;

/** Returns the name as DNS has it: in lower case and ASCII. It also takes a URL without a path. */
export const domainName: Parser<string> = parser(
  "a name like blog.example.com, without a wildcard, port or path",
  (text) => {
    const [, name = ""] = /^(?:https?:\/\/)?([\p{L}\p{M}\p{N}.-]+?)\.?\/?$/iu.exec(text) ?? [];
    return DOMAIN.exec(domainToASCII(name))?.[0];
  },
);

export const regionName: Parser<string> = parser(
  "a region of AWS, like eu-west-1",
  (text) => /^[a-z]{2,4}(?:-[a-z]+){1,2}-\d{1,2}$/.exec(text)?.[0],
);

export const keyPairName: Parser<string> = parser(
  "the name of a key pair, 1 to 255 printable ASCII characters",
  (text) => /^[!-~](?:[ -~]{0,253}[!-~])?$/.exec(text)?.[0],
);
