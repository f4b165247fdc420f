/** How the official images of PostgreSQL and MariaDB get new passwords, and run statements. */
import { hash } from "node:crypto";
import { POSTGRESQL } from "../../../lib/contracts/database-images";

/** The values of an image's variables. Unset ones are empty. */
export type Variables = Readonly<Record<string, string>>;

/** The commands for one program. Those of its server follow the image's entrypoint, which changes the user. */
export interface Engine {
  /** The variables with its logins. */
  readonly variables: readonly string[];
  /** Starts the server without connections, and runs the statements of its input. @param flags those of the service */
  offline(flags: readonly string[]): string[];
  /** The input for that. It fails if the copy lacks the user or the database. */
  setPasswords(variables: Variables): string;
  /** A shell command that succeeds once the server accepts connections. */
  readonly isReady: string;
  /** The variables with which its clients reach the server. */
  login(variables: Variables): Variables;
  /** A client that runs the statements of its input, and stops at the first error. */
  client(variables: Variables): string[];
}

/** A text in a statement, without any character that needs an escape. */
export const hex = (text: string): string => Buffer.from(text).toString("hex");

const MISSING = "the copy lacks it; set this variable to the value that it has in the source";

function postgresLogin({ POSTGRES_USER, POSTGRES_DB, POSTGRES_PASSWORD = "" }: Variables) {
  const user = POSTGRES_USER || "postgres";
  return {
    PGHOST: "127.0.0.1",
    PGUSER: user,
    PGDATABASE: POSTGRES_DB || user,
    PGPASSWORD: POSTGRES_PASSWORD,
  };
}

/** No line of its log may have a statement. */
const QUIET_POSTGRES = [
  "exit_on_error=on",
  "logging_collector=off",
  "log_destination=stderr",
  "log_statement=none",
  "log_min_duration_statement=-1",
  "log_min_error_statement=panic",
  "log_error_verbosity=terse",
];

const POSTGRES: Engine = {
  variables: ["POSTGRES_USER", "POSTGRES_DB", "POSTGRES_PASSWORD"],
  offline: (flags) => [
    "postgres",
    "--single",
    ...flags,
    ...QUIET_POSTGRES.flatMap((one) => ["-c", one]),
    "template1",
  ],
  setPasswords(variables) {
    const { PGUSER, PGDATABASE, PGPASSWORD } = postgresLogin(variables);
    const text = (value: string) => `convert_from(decode('${hex(value)}', 'hex'), 'UTF8')`;
    const require = (name: string, value: string, rows: string) =>
      `IF ${text(value)} NOT IN (SELECT ${rows}) THEN RAISE '${name} is "%", but ${MISSING}', ${text(value)}; END IF;`;
    const change = `EXECUTE format('ALTER ROLE %I PASSWORD %L', ${text(PGUSER)}, NULLIF(${text(PGPASSWORD)}, ''));`;
    const checks = [
      require("POSTGRES_USER", PGUSER, "rolname FROM pg_roles"),
      require("POSTGRES_DB", PGDATABASE, "datname FROM pg_database"),
    ];
    // The end of a line ends a statement.
    return `DO $$ BEGIN ${checks.join(" ")} ${change} END $$\n`;
  },
  isReady: "pg_isready --quiet --host=127.0.0.1",
  login: postgresLogin,
  // The details of an error would show the row.
  client: () => [
    "psql",
    "--no-psqlrc",
    "--output=/dev/null",
    "--set=ON_ERROR_STOP=1",
    "--set=VERBOSITY=terse",
  ],
};

const MARIADB_SETTINGS = ["USER", "DATABASE", "PASSWORD", "ROOT_PASSWORD"];

/** The image takes most variables with either prefix. */
function mariadbSetting(variables: Variables, name: string): string {
  return variables[`MARIADB_${name}`] || variables[`MYSQL_${name}`] || "";
}

/** That of `mysql_native_password`; undefined if the variables leave the password to chance. */
function mariadbHash(variables: Variables, name: "PASSWORD" | "ROOT_PASSWORD"): string | undefined {
  const password = mariadbSetting(variables, name);
  if (password !== "") return `*${hash("sha1", hash("sha1", password, "buffer")).toUpperCase()}`;
  const isEmpty = variables.MARIADB_ALLOW_EMPTY_ROOT_PASSWORD || variables.MYSQL_ALLOW_EMPTY_PASSWORD;
  return variables[`MARIADB_${name}_HASH`] || (name === "ROOT_PASSWORD" && isEmpty ? "" : undefined);
}

const MARIADB: Engine = {
  variables: [
    ...MARIADB_SETTINGS.flatMap((name) => [`MARIADB_${name}`, `MYSQL_${name}`]),
    ...["MARIADB_PASSWORD_HASH", "MARIADB_ROOT_PASSWORD_HASH"],
    ...["MARIADB_ALLOW_EMPTY_ROOT_PASSWORD", "MYSQL_ALLOW_EMPTY_PASSWORD"],
  ],
  offline: (flags) => ["mariadbd", ...flags, "--bootstrap", "--skip-log-error"],
  setPasswords(variables) {
    const text = (value: string) => `CONVERT(x'${hex(value)}' USING utf8mb4) COLLATE utf8mb4_bin`;
    const [user, database] = ["USER", "DATABASE"].map((name) => mariadbSetting(variables, name));
    const require = (name: string, value: string, rows: string) =>
      `IF ${text(value)} NOT IN (SELECT ${rows}) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'MARIADB_${name} has a name, but ${MISSING}'; END IF;`;
    const change = (name: string, password?: string) =>
      password === undefined
        ? []
        : `UPDATE mysql.global_priv SET priv = JSON_SET(priv, '$.plugin', 'mysql_native_password', '$.authentication_string', ${text(password)}) WHERE user = ${text(name)};`;
    const statements = [
      user ? require("USER", user, "user FROM mysql.global_priv") : [],
      database ? require("DATABASE", database, "schema_name FROM information_schema.schemata") : [],
      user ? change(user, mariadbHash(variables, "PASSWORD")) : [],
      change("root", mariadbHash(variables, "ROOT_PASSWORD")),
    ];
    return `${statements.flat().join("\n")}\n`;
  },
  isReady: "mariadb-admin --host=127.0.0.1 --silent ping",
  login(variables) {
    const name = mariadbSetting(variables, "USER") ? "PASSWORD" : "ROOT_PASSWORD";
    return { MYSQL_HOST: "127.0.0.1", MYSQL_PWD: mariadbSetting(variables, name) };
  },
  client: (variables) => [
    ...["mariadb", "--batch", "--default-character-set=utf8mb4"],
    ...[
      `--user=${mariadbSetting(variables, "USER") || "root"}`,
      `--database=${mariadbSetting(variables, "DATABASE") || "mysql"}`,
    ],
  ],
};

/** @param program one of `SQL_PROGRAMS` */
export function engineOf(program: string): Engine {
  return program === POSTGRESQL ? POSTGRES : MARIADB;
}

/** The options among the arguments of a service. The image's entrypoint also takes them without the name of the server. */
export function serverFlags(args: readonly string[] = []): readonly string[] {
  if (/^(?:\S*\/)?(?:postgres|mariadbd|mysqld)$/.test(args[0] ?? "")) return args.slice(1);
  return args[0]?.startsWith("-") ? args : [];
}
