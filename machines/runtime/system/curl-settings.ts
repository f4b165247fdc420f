const ESCAPES: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", v: "\v" };
const SHORT: Readonly<Record<string, string>> = { u: "user", E: "cert", k: "insecure" };

/**
 * Reads a configuration file of curl, which users write by hand for an imported cluster. An option without a value has an empty one.
 *
 * @see https://curl.se/docs/manpage.html#-K
 */
export function parseCurlSettings(text = ""): Map<string, string> {
  const lines = text.matchAll(
    /^[ \t\uFEFF]*-{0,2}([a-zA-Z][\w-]*)[ \t=:]*(?:"((?:[^"\\\n]|\\.)*)"?|(\S*))/gm,
  );
  return new Map(
    [...lines].map(([, name = "", quoted, plain = ""]) => [
      SHORT[name] ?? name,
      quoted?.replace(/\\(.)/g, (_, letter: string) => ESCAPES[letter] ?? letter) ?? plain,
    ]),
  );
}

/** Whether a machine with these settings reaches Mesos by TLS. */
export function usesTls(settings: ReadonlyMap<string, string>): boolean {
  return settings.get("proto-default") === "https";
}
