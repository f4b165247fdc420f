/** Recognizes passwords by their names and their forms. */
import { parseEnv } from "node:util";

/** Names of variables and options that hold passwords. Others end in words like these, but hold something else. */
const SECRET_NAME =
  /pass(?!enger|ive|port|through)|secret|token|credential|api_?key|masterauth|authorization|(?:^|[^a-z])(?:pwd?|psk|keys?|salts?|auth|pepper|cookie|dsn|webhook)(?:$|[^a-z])/i;
const HARMLESS_NAME = /[_.-](?:file|path|dir|enabled?|mode|type|method|name|length|ttl|plugin|port|host)$/i;
const HARMLESS_VALUE = /^(?:true|false|yes|no|on|off|0|1|\/run\/secrets\/[\w.-]+)$/i;

/** `user:password@` in an address, and a name like `password` before `=` or `:`, as in a query or a connection string. */
const CREDENTIALS = /:[^\s:/@]{1,300}@(?!sha256:)|:\/\/[^\s/@]{16,300}@/;
const ASSIGNMENT = /([\w.-]{2,80})["']?\]?\s{0,3}[=:]\s{0,3}["']?(?![$"'\s]|\/run\/secrets\/)/g;

/** Options whose value is a password, in a command for a shell: `--requirepass x`, `mysql -px`, `redis-cli -a x`, `curl -u a:x`. */
const OPTION = /(?:^|\s)--?([\w-]{2,80})\s+["']?(?![-$"'\s])/g;
const SHORT_OPTION =
  /(?:mysql|mariadb).{0,300}\s-p["']?[^\s$"']|-cli\s.{0,300}(?<=\s)-a\s+["']?[^\s$"']|sqlcmd.{0,300}\s-P\s*["']?[^\s$"']|\s-u\s+[^\s:]{1,100}:/s;

/** Whether a variable or an option of this name probably holds a password. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name) && !HARMLESS_NAME.test(name);
}

/** Whether a text has a password in it, by its form. */
export function hasPassword(text: string): boolean {
  const names = [...text.matchAll(ASSIGNMENT), ...text.matchAll(OPTION)].map(([, name = ""]) => name);
  return (
    CREDENTIALS.test(text) ||
    SHORT_OPTION.test(text) ||
    text.includes("PRIVATE KEY") ||
    names.some(isSecretName)
  );
}

/** Whether a variable is named like a password, and is more than a switch. */
export function isPassword(name: string, value: string): boolean {
  return isSecretName(name) && !HARMLESS_VALUE.test(value);
}

/** The variables in the text of a file like `.env` whose values are not empty. */
export function assignedValues(text: string): [name: string, value: string][] {
  return Object.entries(parseEnv(text)).flatMap(([name, value]): [string, string][] =>
    value ? [[name, value]] : [],
  );
}

/** Whether such a text has a password. */
export function hasPasswordLine(text: string): boolean {
  return assignedValues(text).some(([name, value]) => isPassword(name, value) || hasPassword(value));
}
