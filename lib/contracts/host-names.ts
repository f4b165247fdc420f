/** The kinds of host names that routes tell apart. */
import { groupOf, isPreview, LONGEST_PREVIEW } from "./environment-format";

/**
 * Top-level names that are reserved for private use or examples, and those that many private networks use, as a regular expression.
 *
 * @see https://www.iana.org/assignments/special-use-domain-names/
 */
export const PRIVATE_DOMAIN =
  "(?:arpa|corp|example|home|internal|invalid|lan|local|localdomain|localhost|test)";

/** The end of a domain that someone has registered, like `.com` or `.co.uk`. */
const PUBLIC_SUFFIX = `[.](?:(?!${PRIVATE_DOMAIN}$)[^.]+|(?:com?|net|org)[.][a-z]{2})$`;

/**
 * The host names that belong to environments, as a regular expression for JavaScript and HAProxy. Each host of an environment has its name
 * as a word, so this needs no record of those that were deployed.
 *
 * Other names have such a word by chance: in the top-level domain (`blog.dev`), in a name of AWS (`eu-west-1`), and for previews in the
 * registered domain (`pr-agency.com`).
 *
 * @param names those of `EnvironmentsRecord`
 * @param isWildcard whether only the first label counts, because production has named the rest
 */
export function environmentHosts(names: readonly string[], isWildcard: boolean): string {
  const words = names.map((name) =>
    isPreview(name) ? `${groupOf(name)}-[a-z0-9]{1,${LONGEST_PREVIEW}}(?![^.]*${PUBLIC_SUFFIX})` : name,
  );
  const before = isWildcard ? "[^.]*[^a-z0-9.]" : ".*[^a-z0-9]";
  // No longer name is valid, and the search in it would be slow.
  return `^(?!.{254}|.*[.]amazonaws[.]com$)(?:${before})?(?!(?<=[.])[^.]*$)(?:${words.join("|")})(?![a-z0-9])`;
}
