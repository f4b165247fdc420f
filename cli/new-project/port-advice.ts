/** The notes of `new` on the ports of a Compose file, and on its own proxy. */
import { type ListedPort, portList, type PortSummary } from "../../lib/compose/ports/summary";
import { COMMAND } from "../../client/terminal/print";
import type { ClusterPlan } from "./cluster-plan";
import { proxyDomainAdvice } from "./domain";

/** A line for each service, and for each reason why its ports stay closed. */
export function portLines(ports: readonly (ListedPort & { readonly reason?: string })[]): string[] {
  const groups = new Map(ports.map((one) => [`${one.service} ${one.reason}`, one]));
  return [...groups.values()].map(({ service, reason }) => {
    const list = portList(ports.filter((one) => one.service === service && one.reason === reason));
    return `${service} ${list}${reason ? `, because ${reason}` : ""}`;
  });
}

/** The file is inspected before the machines are known. The library leaves their ports closed. */
function onMachines(summary: PortSummary, plan: ClusterPlan): PortSummary {
  const isTaken = ({ port, protocol }: ListedPort) =>
    plan.kind === "aws" ? port === 53 : protocol === "tcp" && plan.logins.some((one) => one.port === port);
  const reason = `the machines use it (${plan.kind === "aws" ? "DNS" : "SSH"})`;
  return {
    ...summary,
    open: summary.open.filter((one) => !isTaken(one)),
    closed: [...summary.closed, ...summary.open.filter(isTaken).map((one) => ({ ...one, reason }))],
  };
}

/** @param domain that of `--domain` */
export function portAdvice(
  plan: ClusterPlan,
  summary: PortSummary,
  domain?: string,
): { notes: string[]; todos: string[] } {
  const { open, closed, ownProxy } = onMachines(summary, plan);
  const isPublic = plan.ports === "public" || plan.addresses?.includes("0.0.0.0/0");
  const visitors = isPublic ? "to everyone" : `only to ${plan.addresses?.join(", ") ?? "your address"}`;
  const section = (title: string, lines: string[]) =>
    lines.length > 0 ? [[title, ...lines].join("\n  ")] : [];
  const notes = [
    ...section(`These ports open ${visitors}. To change that, edit portCidrs in main.ts.`, portLines(open)),
    ...(open.length > 0 && plan.kind === "hosts"
      ? ["If your server's provider has a firewall, open them there too."]
      : []),
    ...section(
      `These ports stay closed. Reach one with npx ${COMMAND} connect, or give its service publishedPorts in main.ts.`,
      portLines(closed),
    ),
  ];
  if (ownProxy === undefined) return { notes, todos: [] };
  const { service, urls, needsChallenge, isGuess } = ownProxy;
  const subject = isGuess
    ? `If ${service} orders its own certificate, it gets none`
    : `${service} gets no certificate`;
  const names = urls.map((url) => url.replace(/^\w+:\/\/|:\d+$/g, ""));
  const todos = [
    domain !== undefined && !urls.includes(`https://${domain}`) ? proxyDomainAdvice(domain, service) : [],
    needsChallenge && !isPublic
      ? `${subject} until Let's Encrypt can reach it. Set portCidrs in main.ts to ["0.0.0.0/0"], as --public does. To stay private, see docs/reference/compose-ports.md.`
      : [],
  ].flat();
  const all = [...new Set(names.concat(domain ?? []))].join(", ");
  return {
    notes: [
      `${service} serves ${urls.join(", ") || "the page"} itself, without the cluster's router, and sees the addresses of its visitors.`,
      ...(all ? [`At your DNS provider, point ${all} to the server with an A record.`] : []),
      ...notes,
    ],
    todos,
  };
}
