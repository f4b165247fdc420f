import { readFileSync } from "node:fs";
import { join } from "node:path";

import { FILE_CASES, NOT_TAKEN } from "../drills/files/file-cases";
import { rootfsFiles } from "../../lib/machine/rootfs";
import { PORT_RULES, type Role } from "../../lib/contracts/ports";
import { shipped } from "./sandbox";

const DOC = readFileSync(join(__dirname, "../../docs/reference/machines.md"), "utf8");

/** Tables of files, by their heads, and the folder their names are in. */
const TABLES = {
  "| file | on | why |": "",
  "| secret | on | holds |": "/etc/cdktf-mesos/secrets/",
  "| unit | on | runs |": "/etc/systemd/system/",
};

/** Named there, and not on every machine, or not ours. */
const ELSEWHERE = ["/opt/weave", "/etc/cdktf-mesos/artifacts.lock"];

const LETTERS = { master: "M", agent: "A" } as const;
const ROLES = Object.keys(LETTERS) as (keyof typeof LETTERS)[];

/** Cells of each row of the table with this head. */
function rows(head: string): string[][] {
  const [, table = ""] = DOC.split(`\n${head}\n`);
  const [text = ""] = table.split("\n\n");
  const [, ...lines] = text.split("\n");
  return lines.map((line) => line.split("|").map((cell) => cell.trim()));
}

/** What the tables say is on machines of a role; a star stands for any part of a name. */
function told(role: keyof typeof LETTERS): string[] {
  return Object.entries(TABLES).flatMap(([head, folder]) =>
    rows(head)
      .filter(([, , on]) => on?.split(" ").includes(LETTERS[role]))
      .flatMap(([, names = ""]) => [...names.matchAll(/`([^`]+)`/g)].map(([, name]) => `${folder}${name}`))
      .filter((path) => !ELSEWHERE.includes(path)),
  );
}

/** Files on a machine of a role: those in its user-data, and others that `npm run drills -- files` checks. */
function files(role: keyof typeof LETTERS): string[] {
  const brought = ["common", role, "cloud"].flatMap((part) =>
    rootfsFiles(shipped(`machines/rootfs/${part}`)),
  );
  const found = [...FILE_CASES[role].map(({ file }) => file), ...Object.keys(NOT_TAKEN[role])];
  return [...brought.map(({ path }) => path), ...found];
}

function matches(path: string, name: string): boolean {
  const pattern = name.replace(/[.]/g, "\\.").replace(/\*/g, "[^/]+");
  return new RegExp(`^${pattern}$`).test(path);
}

type Entity = { type?: string; values?: string[] };

/** A line for each action, who may do it, and to what. */
function allowed(): string[] {
  const text = readFileSync(shipped("machines/rootfs/common/etc/cdktf-mesos/acls.json"), "utf8");
  const { permissive, ...actions } = JSON.parse(text) as Record<string, Record<string, Entity>[]>;
  expect(permissive).toBe(false);
  const named = ({ type, values = [] }: Entity) => (type === "ANY" ? ["any"] : values);
  return Object.entries(actions).flatMap(([action, rules]) =>
    rules.flatMap(({ principals = {}, ...objects }) =>
      named(principals).flatMap((who) =>
        Object.values(objects)
          .flatMap(named)
          .map((what) => `${action} ${who} ${what}`),
      ),
    ),
  );
}

describe("docs/reference/machines.md", () => {
  test.each(ROLES)("has a row for each file on a machine: %s", (role) => {
    const names = told(role);

    expect(files(role).filter((path) => !names.some((name) => matches(path, name)))).toEqual([]);
  });

  test.each(ROLES)("has no row for a file that is missing: %s", (role) => {
    const paths = files(role);

    expect(told(role).filter((name) => !paths.some((path) => matches(path, name)))).toEqual([]);
  });

  it("names all further files of your own hosts", () => {
    const page = /^Your own hosts also get .*/m.exec(DOC)?.[0] ?? "";
    const own = rootfsFiles(shipped("machines/rootfs/host")).map(({ path }) => path);
    const names = [...told("agent"), ...[...page.matchAll(/`(\/[^`]+)`/g)].map(([, name = ""]) => name)];

    expect(own.filter((path) => !names.some((name) => matches(path, name)))).toEqual([]);
  });

  it("lists the same Mesos ACLs as the machines have", () => {
    const names = (cell = "") => cell.replace(/`/g, "").split(", ");
    const lines = rows("| action | who | to what |").flatMap(([, actions, whos, whats]) =>
      names(actions).flatMap((action) =>
        names(whos).flatMap((who) => names(whats).map((what) => `${action} ${who} ${what}`)),
      ),
    );

    expect(lines.sort()).toEqual(allowed().sort());
  });

  test.each(PORT_RULES.map((rule) => [rule.id, rule.to, rule] as const))(
    "says who connects to %s of %s",
    (_, to, { protocol, ports, from }) => {
      const signs = ports === undefined ? ["ESP"] : [...ports.map(String), protocol];
      const [row, ...others] = rows("| port | on | who connects | |").filter(
        ([, port = "", on, who]) =>
          signs.every((sign) => port.includes(sign)) &&
          on?.split(" ").includes(letter(to)) &&
          who !== "the machine itself, on 127.0.0.1",
      );

      expect(others).toEqual([]);
      expect(row?.[3]?.split(", ")).toEqual(from);
    },
  );
});

function letter(role: Role): string {
  return role === "masters" ? "M" : "A";
}
