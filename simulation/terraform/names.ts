import type { Socket } from "node:net";
import * as packet from "dns-packet";
import { answerOverTcp, NXDOMAIN } from "../mesos/dns/dns-server";

/** Names that AWS gives to public and private addresses. */
const NAME_OF_ADDRESS = /^(?:ec2|ip)-(\d+)-(\d+)-(\d+)-(\d+)\./;

/** The address that is part of a name from AWS. */
export function addressInName(name: string): string | undefined {
  return NAME_OF_ADDRESS.exec(name)?.slice(1).join(".");
}

/**
 * Answers DNS queries for IPv4 addresses, both of names that AWS gives to addresses and of other known names.
 *
 * @param addressOf finds the address of any other name; undefined if there is none
 */
export function answerForNames(socket: Socket, addressOf: (name: string) => string | undefined): void {
  answerOverTcp(socket, async (query) => packet.encode(answerTo(packet.decode(query), addressOf)));
}

function answerTo(
  { id, questions = [] }: packet.Packet,
  addressOf: (name: string) => string | undefined,
): packet.Packet {
  const [{ name, type } = { name: "", type: "A" }] = questions;
  const known = name.toLowerCase().replace(/\.$/, "");
  const address = addressInName(known) ?? addressOf(known);
  return {
    type: "response",
    id,
    flags: packet.RECURSION_DESIRED | packet.RECURSION_AVAILABLE | (address === undefined ? NXDOMAIN : 0),
    questions,
    answers: address !== undefined && type === "A" ? [{ type: "A", name, ttl: 0, data: address }] : [],
  };
}
