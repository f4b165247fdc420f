/** The certificates of an agent: its store of ordered ones, and a file for each one that HAProxy loads. */
import {
  type Certificate,
  chainOf,
  formatCertificates,
  mergeCertificates,
  parseCertificates,
} from "../../runtime/router/certificates";
import type { Route } from "../../runtime/router/routes";
import { outputOf, type Router } from "./router";

/** The file of each host. The first one has no host: it is for all other names, and browsers warn of it. */
export type CertificateList = ReadonlyMap<string | undefined, string>;

const SELF_SIGN =
  "openssl req -x509 -config /dev/null -days 3650 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=none";

/** Adds lines to the store, and returns all that it has then. */
export function storeCertificates({ files, paths, keys, clock }: Router, lines: string): Certificate[] {
  const file = `${paths.lasting}/certificates`;
  const stored = files.read(file) ?? "";
  const merged = mergeCertificates(
    [stored, lines].flatMap((text) => parseCertificates(text)),
    keys.keyId,
    clock.now(),
  );
  const text = formatCertificates(merged);
  if (text !== stored) files.write(file, text);
  return merged;
}

/** Writes the files that these routes need. `router-status` reads their names. */
export async function writeCertificates(
  router: Router,
  routes: readonly Route[],
  ordered: readonly Certificate[],
): Promise<CertificateList> {
  const { files, paths, keys } = router;
  const present = new Set(files.list(paths.private));
  const list = new Map<string | undefined, string>();
  const add = (host: string | undefined, name: string, pem: () => string): void => {
    list.set(host, `${paths.private}/${name}`);
    if (!present.has(name)) files.write(`${paths.private}/${name}`, pem());
  };
  const selfSigned = present.has("default.pem") ? "" : await outputOf(router, SELF_SIGN);
  add(undefined, "default.pem", () => selfSigned);
  const byHost = new Map(ordered.map((one) => [one.name, one]));
  const earlier = parseList(files.read(paths.certificateList));
  for (const { host = "", certificate, pem = "", pemId } of routes) {
    if (certificate === "none" || list.has(host)) continue;
    const [current, before] = [byHost.get(host), earlier.get(host)];
    if (certificate === "own") add(host, `own-${pemId}.pem`, () => pem);
    else if (current !== undefined) add(host, fileName(current), () => keys.privateKey + chainOf(current));
    // After a change of the key, the old certificate stays until the new one has come.
    else if (before?.startsWith(`${paths.private}/ordered-`)) list.set(host, before);
  }
  return list;
}

/** A file is written only once, so a repaired chain, which is shorter, needs another name. */
function fileName({ name, keyId, chain, end }: Certificate): string {
  return `ordered-${name.replace("*", "_")}-${keyId}-${chain.length}-${end}.pem`;
}

export function removeOtherCertificates({ files, paths }: Router, list: CertificateList): void {
  const listed = new Set(list.values());
  for (const file of files.list(paths.private).map((name) => `${paths.private}/${name}`))
    if (file.endsWith(".pem") && !listed.has(file)) files.remove(file);
}

/** As HAProxy's `crt-list`. */
export function formatList(list: CertificateList): string {
  return [...list].map(([host, file]) => (host === undefined ? `${file}\n` : `${file} ${host}\n`)).join("");
}

function parseList(text = ""): CertificateList {
  return new Map([...text.matchAll(/^(\S+) (\S+)$/gm)].map(([, file = "", host]) => [host, file]));
}
