/** Decides which variables, labels and commands a plan may show. A wrong guess must only hide a value, so it shows nothing but plain words. */

/** Parts of names and texts that announce a password. */
const ANNOUNCES =
  /pass|pw|secret|token|cred|key|auth|login|bearer|salt|seed|mnemonic|licen[cs]e|private|cookie|hook|(?:^|[^a-z])(?:psk|dsn|pin|sig|otp)(?:$|[^a-z])|\s-[apu]/i;

/** Words are between these. A colon counts only in `://` and before a port, because `name:word` may be a login. */
const SEPARATORS = /[\s/.,;=_$"'{}()[\]|<>*-]|&&|:\/\/|:(?=\d)/;

/** Like `debug`, `UTC`, `Berlin`, `v2`, `8080` and `512m`. */
const PLAIN_WORD = /^(?:[A-Z]?[a-z]{0,14}|[A-Z]{1,12}|[a-z]\d{1,2}|\d{1,5}(?:[kmg]b?|m?s|h)?)$/;

/** @param name of the property, like `environment.LOG` */
export function isPlainText(name: string, text: string): boolean {
  return !ANNOUNCES.test(`${name} ${text}`) && text.split(SEPARATORS).every((word) => PLAIN_WORD.test(word));
}
