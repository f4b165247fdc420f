/** Plays docs/upgrade-postgresql.md with its own commands and edits, on the application `wiki`. */
import * as fs from "node:fs";
import * as path from "node:path";
import { shellWord } from "../../../lib/contracts/shell-word";
import { readCdktfJson } from "../../../client/stacks/cdktf-json";
import { readPage } from "../../docs/pages";
import { MESOS_STACK } from "../cdktf-command";
import { changeContext } from "../edit-project";
import { requireText } from "../require-text";
import type { ComposeStack } from "./compose-stack";
import type { Declared } from "./declared";

const PAGE = "docs/upgrade-postgresql.md";

/** A second database with its own user, many rows, a sequence, an index and a large object. */
const FILL = `
CREATE TABLE orders AS SELECT n AS id, md5(n::text) || E'\\t\\n"é' AS note, jsonb_build_object('n', n) AS more FROM generate_series(1, 50000) n;
CREATE UNIQUE INDEX ON orders (id);
CREATE USER clerk PASSWORD 'of-the-clerk';
CREATE DATABASE archive OWNER clerk;
\\connect archive clerk
CREATE TABLE "Old Files" (id serial, content oid);
INSERT INTO "Old Files" (content) VALUES (lo_from_bytea(0, 'a file'));`;

/** Prints the major version, and then the data. The second user logs in with the password. */
const READ = `
SELECT current_setting('server_version_num')::int / 10000;
SELECT count(*), md5(string_agg(orders::text, '' ORDER BY id)) FROM orders;
SELECT string_agg(note, ',' ORDER BY id) FROM notes;
\\connect postgres://clerk:of-the-clerk@127.0.0.1/archive
SELECT id, lo_get(content), (SELECT last_value FROM "Old Files_id_seq") FROM "Old Files";`;

export async function upgradePostgres(stack: ComposeStack): Promise<void> {
  const page = new Reader(stack);
  await page.sql(FILL);
  const [version, ...rows] = (await page.sql(READ)).split("\n");
  const requireRows = async (major: string) =>
    requireText("the version and the rows", await page.sql(READ), [major, ...rows].join("\n"));
  requireText("the first version", `${version} ${rows[0]}`, /^15 50000\|/);

  await requireRefusal(stack, page);
  await page.upgrade();
  await requireRows("17");

  await page.sql("DELETE FROM orders");
  await page.goBack();
  await requireRows("15");

  await page.upgrade();
  await stack.type("cdktf-mesos volumes --delete wiki-data/volumes/database-17 --auto-approve", 2);
  await stack.type("cdktf-mesos volumes --delete --all </dev/null", 2);
  requireText("the unused data", (await stack.unusedData()).join(), "wiki-data/volumes/database");
  await page.deleteOldData();
  requireText("the unused data", (await stack.unusedData()).join(), "");
  await requireRows("17");
}

/** With only the new image, neither our deploy nor cdktf's may end a task. */
async function requireRefusal(stack: ComposeStack, page: Reader): Promise<void> {
  const [image = ""] = page.blocks("diff");
  const refusal = /wiki-db would run PostgreSQL 17 .*PostgreSQL 15/;
  page.edit(image);
  const ended = await stack.cluster.endedBy(async () => {
    requireText("our deploy", await stack.type("cdktf-mesos deploy --auto-approve", 1), refusal);
    const { code, output } = await stack.project.cdktf(["deploy", ...MESOS_STACK]);
    requireText("cdktf deploy", `${code} ${output}`, new RegExp(`^1 [^]*${refusal.source}`));
  });
  page.edit(image, true);
  expect(ended).toEqual([]);
}

/** Someone who follows the page, and answers each question with yes. */
class Reader {
  constructor(private readonly stack: ComposeStack) {}

  public blocks(language: string): string[] {
    return readPage(PAGE).blocks.flatMap((block) => (block.language === language ? block.code : []));
  }

  public async upgrade(): Promise<void> {
    await this.type(1);
    for (const diff of this.blocks("diff")) this.edit(diff);
    this.setProperty(this.blocks("js")[0]);
    await this.type(2);
    const errors = (await this.type(3)).match(/ERROR: .*/g) ?? [];
    requireText("the errors of the dump", errors.join("\n"), 'ERROR:  role "postgres" already exists');
    await this.type(4);
    this.setProperty("");
  }

  public async goBack(): Promise<void> {
    for (const diff of this.blocks("diff")) this.edit(diff, true);
    this.setProperty(this.blocks("js")[1]);
    await this.type(5);
    await this.type(6);
  }

  public deleteOldData(): Promise<string> {
    return this.type(7);
  }

  public edit(diff: string, isUndo = false): void {
    const side = (other: string) =>
      diff
        .replace(new RegExp(`^[${other}].*\n?`, "gm"), "")
        .replace(/^./gm, "")
        .trimEnd();
    const [from, to] = isUndo ? [side("-"), side("+")] : [side("+"), side("-")];
    const file = path.join(this.stack.folder, "wiki/compose.yaml");
    const text = fs.readFileSync(file, "utf8");
    if (!text.includes(`${from}\n`)) throw new Error(`the Compose file must contain ${JSON.stringify(from)}`);
    fs.writeFileSync(file, text.replace(`${from}\n`, `${to}\n`));
  }

  public async sql(text: string): Promise<string> {
    const psql = "cdktf-mesos exec wiki-db psql -U postgres -qAt -v ON_ERROR_STOP=1";
    return (await this.stack.type(`printf %s ${shellWord(text)} | ${psql}`)).trim();
  }

  private setProperty(line = ""): void {
    const { project } = this.stack;
    const declared = readCdktfJson(project.project).context?.labCompose as Declared;
    const abandonedData = JSON.parse(/^abandonedData: (.*),$/.exec(line)?.[1] ?? "[]") as string[];
    changeContext(project, { labCompose: { ...declared, abandonedData } satisfies Declared });
  }

  /** In a clone, npx would only add seconds. A deploy takes its answer only from a terminal. */
  private type(number: number): Promise<string> {
    const code = (this.blocks("sh")[number - 1] ?? "false")
      .replace(/cdktf-mesos deploy .*/, "$& --auto-approve")
      .replace(/^npx cdktf-mesos volumes --delete/m, "echo yes | $&");
    return this.stack.type(`set -eo pipefail; npx() { "$@"; }\n${code}`);
  }
}
