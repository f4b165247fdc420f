/**
 * The file in which a master or an agent stores the newest certificate of each name, and which masters share. Each line is
 * `NAME KEY_ID RENEW_AT END CHAIN`.
 */

export interface Certificate {
  /** A host name, which may begin with `*.`. */
  readonly name: string;
  readonly keyId: string;
  /** When it is due for renewal, in seconds since 1970. */
  readonly renewAt: number;
  /** When it expires, in seconds since 1970. */
  readonly end: number;
  /** The base64 of the chain in PEM. */
  readonly chain: string;
}

const LINE = /^([*\w.-]+) (\S+) (\d+) (\d+) ([A-Za-z0-9+/]+=*)$/gm;

/** Skips lines that are damaged. */
export function parseCertificates(text = ""): Certificate[] {
  return [...text.matchAll(LINE)].map(([, name = "", keyId = "", renewAt, end, chain = ""]) => ({
    name,
    keyId,
    renewAt: Number(renewAt),
    end: Number(end),
    chain,
  }));
}

export function formatCertificates(certificates: readonly Certificate[]): string {
  return certificates
    .map((one) => `${one.name} ${one.keyId} ${one.renewAt} ${one.end} ${one.chain}\n`)
    .join("");
}

/**
 * For each name, the certificate for our key that expires last, unless it has expired. They are sorted by name, and the order of the
 * candidates does not matter.
 *
 * @param now in seconds since 1970
 */
export function mergeCertificates(
  candidates: readonly Certificate[],
  keyId: string,
  now: number,
): Certificate[] {
  return candidates
    .filter((one) => one.keyId === keyId && one.end > now)
    .sort((a, b) => compare(a.name, b.name) || b.end - a.end || compare(a.chain, b.chain))
    .filter((one, index, sorted) => one.name !== sorted[index - 1]?.name)
    .map(withoutRepeats);
}

/** The chain in PEM. */
export function chainOf({ chain }: Pick<Certificate, "chain">): string {
  return Buffer.from(chain, "base64").toString();
}

/** lego saves the intermediates in two files, and a stored chain may have both. */
function withoutRepeats(certificate: Certificate): Certificate {
  const parts = new Set(chainOf(certificate).split(/(?=-----BEGIN )/));
  return { ...certificate, chain: Buffer.from([...parts].join("")).toString("base64") };
}

function compare(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}
