import { createHash, randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { requireText } from "../require-text";
import type { ApplicationStack } from "./application-stack";

/** Each row has 1 MB of Base64. */
const [ROWS, ROW_BYTES] = [500, 750_000];

const QUERY = `MYSQL_PWD=$MARIADB_PASSWORD mariadb -u wordpress -N wordpress -e 'SELECT MD5(GROUP_CONCAT(hash ORDER BY id)) FROM archive'`;

/**
 * Writes a dump of 500 MB into the project of WordPress. Its rows are random, so compression cannot shrink the upload much. The
 * database keeps only their hashes, so it loads them quickly.
 *
 * @returns a hash of all rows
 */
export function writeDump(project: string): string {
  const file = path.join(project, "dumps/archive.sql");
  const md5 = (text: string) => createHash("md5").update(text).digest("hex");
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, "CREATE TABLE archive (id int PRIMARY KEY, hash char(32));\n");
  const hashes = Array.from({ length: ROWS }, (_, id) => {
    const row = randomBytes(ROW_BYTES).toString("base64");
    fs.appendFileSync(file, `INSERT INTO archive VALUES (${id}, MD5('${row}'));\n`);
    return md5(row);
  });
  return md5(hashes.join());
}

/** @throws Error unless MariaDB has loaded every byte of the dump with this hash */
export async function checkDump(stack: ApplicationStack, hash: string): Promise<void> {
  requireText(
    "the hash of the dump",
    await stack.run(["exec", "blog-db", "--", "sh", "-c", QUERY]),
    new RegExp(hash),
  );
}
