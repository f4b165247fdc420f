import * as fs from "node:fs";
import * as path from "node:path";
import { MESSAGES } from "../messages";
import { ApiResponse, jsonResponse, NOT_FOUND, textResponse } from "./response";

/** Finds the file of a path that begins with `/frameworks/`. */
export type LocateFile = (inside: string) => string;

/** Largest part of a file that is read at once: 16 pages. */
const MOST_BYTES = 16 * 4096;

/**
 * `/files/read` of an agent: a part of a file, or its length with `offset=-1`.
 *
 * @param locate finds files in the sandboxes
 */
export function readSandboxFile(locate: LocateFile, query: URLSearchParams): ApiResponse {
  const file = sandboxFile(locate, query.get("path") ?? "");
  if (typeof file !== "string") return file;
  const offset = wholeNumber(query.get("offset"), -1);
  const length = wholeNumber(query.get("length"), MOST_BYTES);
  if (offset === undefined) return textResponse(400, MESSAGES.badNumber("offset", query.get("offset") ?? ""));
  if (length === undefined) return textResponse(400, MESSAGES.badNumber("length", query.get("length") ?? ""));
  const content = fs.readFileSync(file);
  if (offset === -1) return jsonResponse({ offset: content.length, data: "" });
  const most = length === -1 ? MOST_BYTES : Math.min(length, MOST_BYTES);
  return jsonResponse({ offset, data: content.subarray(offset, offset + most).toString() });
}

/**
 * `/files/download` of an agent: a whole file.
 *
 * @param locate finds files in the sandboxes
 */
export function downloadSandboxFile(locate: LocateFile, query: URLSearchParams): ApiResponse {
  const file = sandboxFile(locate, query.get("path") ?? "");
  if (typeof file !== "string") return file;
  const headers = {
    "Content-Type": "application/octet-stream",
    "Content-Disposition": `attachment; filename=${path.basename(file)}`,
  };
  return { status: 200, headers, body: fs.readFileSync(file) };
}

/** Path of a file on the host, or the answer if it cannot be read. Only the sandboxes of frameworks can be read. */
function sandboxFile(locate: LocateFile, virtual: string): string | ApiResponse {
  if (virtual === "") return textResponse(400, MESSAGES.noPath);
  const inside = path.posix.normalize(virtual);
  if (!inside.startsWith("/frameworks/")) return NOT_FOUND;
  const file = locate(inside);
  const stats = fs.statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return NOT_FOUND;
  return stats.isDirectory() ? textResponse(400, MESSAGES.isDirectory) : file;
}

/** Parses a whole number or -1. Returns `otherwise` for a missing one and undefined for any other text. */
function wholeNumber(text: string | null, otherwise: number): number | undefined {
  if (text === null) return otherwise;
  return /^(-1|\d+)$/.test(text) ? Number(text) : undefined;
}
