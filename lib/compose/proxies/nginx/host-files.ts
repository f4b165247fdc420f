/** The files with which nginx-proxy guards and configures a host. */
import { createHash } from "node:crypto";
import type { MountedFile } from "../mounted-files";
import type { ProxyRoute, Surroundings } from "../proxy-rule";
import { orLogin, GuardRefusal, OWN_LOGIN, Refusal, type Setting, settingOf } from "../settings";
import { networksFrom, usersFrom } from "../values";
import { withDirectives } from "./directives";

const ROOT = "/etc/nginx";
const PLACEHOLDER = /(?:^|\.)(?:readme|md|markdown|txt|rst|example|sample|dist|template)$/;
const INTERNAL = ["127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];

/** The mounted files of an nginx-proxy. */
export class HostFiles {
  private readonly byName: ReadonlyMap<string, MountedFile>;

  /**
   * @param served the virtual hosts
   * @throws Refusal if logins may be in a file that cannot be read
   */
  constructor(
    private readonly around: Surroundings,
    served: ReadonlySet<string>,
  ) {
    const { files, report, proxy } = around;
    const logins = files.below(`${ROOT}/htpasswd`);
    const mount = files.originOf(`${ROOT}/htpasswd`);
    if (mount !== undefined && !logins.some((file) => isLogin(file, served)))
      throw orLogin(
        mount,
        `the logins in ${ROOT}/htpasswd are not on this computer; put them beside the Compose file, remove the mount`,
      );
    refuseUnseenRules(around);
    const hosts = files.below(`${ROOT}/vhost.d`);
    // acme-companion needs this folder, and docker-gen the usual template, so most files have them without any guard.
    for (const unread of [
      hosts.length === 0 && files.originOf(`${ROOT}/vhost.d`),
      files.originOf("/etc/docker-gen/templates"),
    ])
      if (unread)
        report(
          "warning",
          proxy,
          unread,
          `no settings were read from it; if you have put a login or a limit there, ${OWN_LOGIN}`,
        );
    const others = ["network_internal.conf", "proxy.conf"].flatMap(
      (name) => files.read(`${ROOT}/${name}`) ?? [],
    );
    const all = [...logins, ...hosts, ...others, ...files.below(`${ROOT}/conf.d`, /(?<!\/default)\.conf$/)];
    this.byName = new Map(all.map((file) => [file.path.slice(ROOT.length + 1).toLowerCase(), file]));
    const [authority] = files.names(`${ROOT}/certs`).filter((path) => /[/.]ca\.crt$/.test(path));
    if (authority !== undefined)
      throw new GuardRefusal(
        files.originOf(authority) as Setting,
        `its ca.crt asks for client certificates, which the cluster's router does not check; ${OWN_LOGIN}`,
      );
  }

  /**
   * A route with all that the files add to it.
   *
   * @param internal the variable `NETWORK_ACCESS`, if it keeps the internet out
   * @throws Refusal
   */
  public applyTo(route: ProxyRoute, host: string, path: string, internal?: Setting): ProxyRoute {
    const place = `${host}_${createHash("sha1").update(path).digest("hex")}`;
    const first = (folder: string, ...names: string[]) =>
      names.flatMap((name) => this.byName.get(folder + name) ?? []).slice(0, 1);
    const networks = internal ? first("", "network_internal.conf") : [];
    const files = [
      ...[...this.byName].filter(([name]) => /^(?:conf\.d\/|proxy\.conf)/.test(name)).map(([, file]) => file),
      ...first("vhost.d/", host, "default"),
      ...first("vhost.d/", `${place}_location_override`, `${host}_location_override`),
      ...first("vhost.d/", `${place}_location`, `${host}_location`, "default_location"),
      ...networks,
    ];
    const [login] = first("htpasswd/", place, host);
    const guarded: ProxyRoute = {
      ...route,
      htpasswd: login && usersFrom(login.text.split("\n"), settingOf("htpasswd", login.tree)),
      cidrs: internal && networks.length === 0 ? networksFrom(INTERNAL, internal) : undefined,
    };
    const ignore = (origin: Setting) =>
      this.around.report(
        "no effect",
        undefined,
        origin,
        "the cluster's router has its own limits, and takes uploads of any size",
      );
    return files.reduce((result, file) => withDirectives(result, file, ignore), guarded);
  }
}

/** A folder whose logins git ignores often has only a note or a sample. */
function isLogin({ path, text }: MountedFile, hosts: ReadonlySet<string>): boolean {
  const name = path.replace(/^.*\/|_[0-9a-f]{40}$/g, "").toLowerCase();
  return hosts.has(name) || (!PLACEHOLDER.test(name) && /^[^#:\s]+:(?!\/\/)\S/m.test(text));
}

/** @throws Refusal if access rules may be in files that are not read */
function refuseUnseenRules({ files }: Surroundings): void {
  const replaced = files.originOf(`${ROOT}/nginx.conf`) ?? files.originOf("/app/nginx.tmpl");
  if (replaced !== undefined)
    throw new Refusal(
      replaced,
      "it replaces the proxy's configuration, and may have a login; remove it, or give the services the property routes",
      "all routes",
    );
  const unseen = files.filledElsewhere(`${ROOT}/vhost.d`);
  if (unseen !== undefined)
    throw orLogin(
      unseen,
      `the files in ${ROOT}/vhost.d may limit access, and are not on this computer; put them beside the Compose file, remove the mount`,
    );
}
