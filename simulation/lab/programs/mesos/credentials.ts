import { fileText } from "../../../mesos/file-text";
import type { Credential } from "../../../mesos/http/basic-auth";
import { Fatal } from "./program";

/** Reads the credentials in a file for `--credentials` or `--http_credentials`. */
export function readCredentials(file: string | undefined): readonly Credential[] {
  if (file === undefined) return [];
  const { credentials } = readJson<{ credentials?: readonly Credential[] }>(file);
  if (!Array.isArray(credentials)) throw new Fatal(`Failed to parse credentials file '${file}'`);
  return credentials as readonly Credential[];
}

/** Reads the single credential in a file for `--credential`. */
export function readCredential(file: string | undefined): Credential | undefined {
  return file === undefined ? undefined : readJson<Credential>(file);
}

function readJson<T>(file: string): T {
  try {
    return JSON.parse(fileText(file)) as T;
  } catch (error) {
    throw new Fatal(`Failed to read credentials file '${file}': ${(error as Error).message}`);
  }
}
