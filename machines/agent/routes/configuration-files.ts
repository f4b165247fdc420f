import type { Certificate } from "../../runtime/router/certificates";
import { idOf } from "../../runtime/router/encryption";
import { orderedRoutes, type Route, type Service } from "../../runtime/router/routes";
import {
  type CertificateList,
  formatList,
  removeOtherCertificates,
  writeCertificates,
} from "./certificate-files";
import { haproxyConfiguration, type ProxySettings } from "./haproxy-configuration";
import type { Router } from "./router";

/** All that needs a reload of HAProxy when it changes. */
export interface Wanted {
  /** The lines from which the services were read. */
  readonly lines: string;
  readonly services: readonly Service[];
  readonly certificates: readonly Certificate[];
  /** An id of the machine's packages, so that a reload brings the fixes of HAProxy and its libraries. */
  readonly packages: string;
}

/** The IPv6 networks that the router serves. On a kernel without IPv6, a listener for them would keep HAProxy from starting. */
function ipv6Networks({ options, files, root, log }: Router): string[] {
  const cidrs = options.ipv6Cidrs?.filter((one) => one.includes(":")) ?? [];
  if (cidrs.length === 0 || files.exists(`${root}/proc/net/if_inet6`)) return cidrs;
  log("'router.cidrs' has an IPv6 network, but this kernel has IPv6 turned off; serving IPv4 only");
  return [];
}

/** The files with which HAProxy starts. They only ever hold what it accepts, as it may have to restart with them. */
export class ConfigurationFiles {
  /** The routes that have passed the check, each with its certificate's file and the packages. */
  private accepted: ReadonlySet<string> = new Set();

  private readonly ipv6Cidrs: readonly string[];

  constructor(private readonly router: Router) {
    this.ipv6Cidrs = ipv6Networks(router);
  }

  /** Returns the id of the configuration. */
  public async write({ lines, services, certificates, packages }: Wanted): Promise<string> {
    const { files, paths, options, keys, secret } = this.router;
    const routes = orderedRoutes(services, options);
    const list = await writeCertificates(this.router, routes, certificates);
    const around = {
      ...options,
      id: "@ID@",
      paths,
      ipv6Cidrs: this.ipv6Cidrs,
      thumbprint: keys.thumbprint,
      certified: new Set(list.keys()),
    };
    const [draft, listed] = [haproxyConfiguration(routes, around), formatList(list)];
    const id = idOf(
      secret,
      listed + draft + files.read(paths.lua) + (files.read(paths.logins) ?? "") + packages,
    );
    // One line has it twice. Texts of routes may look the same, and come later.
    const text = draft.replace(/@ID@(.*)@ID@/, (_, between: string) => `${id}${between}${id}`);
    const marks = routes.map((route) => JSON.stringify([route, list.get(route.host), packages]));
    if (text !== files.read(paths.configuration)) {
      // Routes do not depend on each other, and HAProxy needs two seconds to check 1,000 with their certificates.
      await this.check(
        routes.filter((_, index) => !this.accepted.has(marks[index] as string)),
        list,
        around,
      );
      files.write(paths.certificateList, listed);
      files.write(paths.configuration, text);
    }
    this.accepted = new Set(marks);
    files.write(paths.applied, lines);
    removeOtherCertificates(this.router, list);
    return id;
  }

  private async check(routes: readonly Route[], list: CertificateList, around: ProxySettings): Promise<void> {
    const { files, paths, processes } = this.router;
    const [file, certificateList] = [`${paths.configuration}.check`, `${paths.certificateList}.check`];
    const hosts = new Set([undefined, ...routes.map(({ host }) => host)]);
    files.write(certificateList, formatList(new Map([...list].filter(([host]) => hosts.has(host)))));
    files.write(file, haproxyConfiguration(routes, { ...around, paths: { ...paths, certificateList } }));
    const { code, stdout, stderr } = await processes.run("haproxy", ["-c", "-f", file]);
    if (code === 0) return;
    // Without the number of the process, so that the same failure is logged only once. HAProxy 3 puts the cause on indented lines.
    const alerts = [...(stdout + stderr).matchAll(/^\[ALERT\].*? : (.*(?:\n[ \t].*)*)/gm)]
      .slice(0, 3)
      .map(([, text = ""]) => text.replace(/\s+/g, " "));
    throw new Error(`HAProxy refuses the current routes: ${alerts.join(" ") || `it exits with ${code}`}`);
  }
}
