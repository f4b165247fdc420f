import type { Forwarding } from "./summary-format";

/** A site of a task that has port 80 or 443 itself. */
export interface ProxySite {
  /** A host name, or `*` for the cluster's address. */
  readonly route: string;
  readonly hasCertificate: boolean;
  /** The task. */
  readonly proxy: string;
  readonly cidrs: readonly string[];
}

type Port = Pick<Forwarding, "port" | "protocol" | "hosts"> & {
  readonly task: string;
  readonly cidrs: readonly string[];
};

/** The sites at these published ports. If no host name is known, the cluster's address stands for them. */
export function proxySites(ports: readonly Port[]): ProxySite[] {
  const web = [80, 443].flatMap((number) =>
    ports.filter(({ port, protocol }) => port === number && protocol === "tcp"),
  );
  const hasNames = web.some(({ hosts }) => hosts !== undefined);
  const sites = web.flatMap(({ port, task, cidrs, hosts = hasNames || port === 443 ? [] : ["*"] }) =>
    hosts.map((route) => ({ route, hasCertificate: port === 443, proxy: task, cidrs })),
  );
  // HTTPS comes last, and wins.
  return [...new Map(sites.map((site) => [site.route, site])).values()];
}
