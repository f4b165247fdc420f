import { InvalidArgumentError } from "commander";
import { readPastTime } from "../../client/terminal/past-time";

/** Converts the text of an option or argument. It throws an `InvalidArgumentError` if the text is wrong. */
export type Parser<T> = (text: string) => T;

/**
 * Makes a parser from a function that returns undefined for a wrong text.
 *
 * @param rule completes the error "It must be …"
 */
export function parser<T>(rule: string, read: (text: string) => T | undefined): Parser<T> {
  return (text) => {
    const value = read(text);
    if (value === undefined) throw new InvalidArgumentError(`It must be ${rule}.`);
    return value;
  };
}

/** Makes a parser for a number that has this form, and is within these limits. */
export function numberParser(rule: string, form: RegExp, least = 0, most = Infinity): Parser<number> {
  return parser(rule, (text) =>
    form.test(text) && Number(text) >= least && Number(text) <= most ? Number(text) : undefined,
  );
}

export const wholeNumber: Parser<number> = numberParser("a whole number", /^\d{1,6}$/);

export const portNumber: Parser<number> = numberParser("a port, from 1 to 65535", /^\d{1,5}$/, 1, 65_535);

/** Returns seconds since 1970. */
export const pastTime: Parser<number> = parser(
  "a time, like 90m, 2h, 1d, 14:05 or 2026-12-21T10:00",
  readPastTime,
);

/** Makes a parser that gathers the values of an option that may be repeated. */
export function repeated<T>(read: Parser<T>): (text: string, earlier?: readonly T[]) => T[] {
  return (text, earlier = []) => [...earlier, read(text)];
}

/** The same for plain texts. */
export const collect = repeated(String);

/** Also takes a whole line of `ssh-keygen -l`. */
export const fingerprint: Parser<string> = parser(
  "SHA256: and 43 characters, as ssh-keygen -l prints it",
  (text) => {
    const hash = /(?:^|SHA256:)([A-Za-z0-9+/]{43})(?![A-Za-z0-9+/])/.exec(text)?.[1];
    return hash && `SHA256:${hash}`;
  },
);
