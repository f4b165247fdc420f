import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { Cover } from "./key-files";

/** `/etc/hosts` of the sandbox. The rehearsal answers for all other names. */
const HOSTS = "127.0.0.1 localhost\n::1 localhost\n";

/** `/etc/resolv.conf` of the sandbox. Queries use TCP, because the rehearsal's listeners support nothing else. */
const RESOLV_CONF = "nameserver 127.0.0.1\noptions use-vc\n";

/**
 * Writes the files of `/etc` in which programs in the sandbox look up hosts and the user's home.
 *
 * @param directory a folder for them
 * @param home the home of the rehearsal; ssh looks for keys in the home from `/etc/passwd`, not in `HOME`
 * @returns each file that replaces one of the host, with the path of that one
 */
export function hostFiles(directory: string, home: string): Cover[] {
  fs.mkdirSync(directory, { recursive: true });
  const files = {
    hosts: HOSTS,
    "resolv.conf": RESOLV_CONF,
    "nsswitch.conf": nameServices(),
    passwd: usersWithHome(fs.readFileSync("/etc/passwd", "utf8"), home),
  };
  return Object.entries(files).flatMap(([name, text]) => {
    const [by, place] = [path.join(directory, name), path.join("/etc", name)];
    fs.writeFileSync(by, text);
    return fs.existsSync(place) ? [{ by, place }] : [];
  });
}

/** The host's `nsswitch.conf`, but with only files and DNS for host names: others would ask the host's own resolver. */
function nameServices(): string {
  const file = "/etc/nsswitch.conf";
  const lines = fs.existsSync(file) ? fs.readFileSync(file, "utf8").split("\n") : [];
  return [...lines.filter((line) => !/^\s*hosts:/.test(line)), "hosts: files dns", ""].join("\n");
}

/** Changes the current user's home in `/etc/passwd`. Adds the user if only another name service knows them. */
export function usersWithHome(
  passwd: string,
  home: string,
  { uid, gid, username, shell }: os.UserInfo<string> = os.userInfo(),
): string {
  const others = passwd.split("\n").filter((line) => line !== "" && line.split(":")[2] !== String(uid));
  const own = [username, "x", uid, gid, "", home, shell ?? "/bin/sh"].join(":");
  return [own, ...others, ""].join("\n");
}
