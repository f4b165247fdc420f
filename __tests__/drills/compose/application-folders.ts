import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { packageLayer } from "../images/package-layer";
import { APPLICATIONS } from "./declared";
import { NOTES } from "./images";

/**
 * Copies the applications to a folder, and adds what no repository has: their passwords, and the base of the image that is built.
 *
 * @returns all their passwords
 */
export async function writeApplications(folder: string, print: (line: string) => void): Promise<string[]> {
  const copy = (from: string, to: string) =>
    fs.cpSync(path.resolve(__dirname, from), path.join(folder, to), { recursive: true });
  for (const { name, source } of APPLICATIONS) copy(`applications/${source}`, name);
  copy("../images/files/notes", "notes/app");
  copy((await packageLayer(NOTES.packages, print)).file, "notes/app/debian.tar.gz");
  const addPassword = (file: string, before = "") => {
    const password = randomBytes(12).toString("hex");
    fs.writeFileSync(path.join(folder, file), `${before}${password}\n`, { mode: 0o600 });
    return password;
  };
  return [
    addPassword("notes/.env", "DB_PASSWORD="),
    addPassword("notes/db/password.txt"),
    addPassword("queue/.env", "REDIS_PASSWORD="),
    "written-in-the-file",
  ];
}
