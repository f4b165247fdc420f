import { DIGEST_FILE } from "../../../lib/contracts/image-settings";
import { parseJson } from "../../runtime/model/definition";
import type { Task, View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { isDigest } from "./pins";

/** A task, or a run of a job. */
export type Start = Pick<Task, "id" | "framework" | "agent">;

/** Asks an agent for the digest of a task's image. Undefined if it does not answer, or does not run our programs. */
export async function reportedDigest(
  host: Host,
  { agents }: View,
  { id, framework, agent }: Start,
): Promise<string | undefined> {
  const endpoint = agents.find((known) => known.id === agent)?.endpoint;
  if (endpoint === undefined) return undefined;
  const file = `/frameworks/${framework}/executors/${id}/runs/latest/${DIGEST_FILE}`;
  const answer = await host.mesos.read(endpoint, `/files/read?path=${file}&offset=0&length=100`);
  // The task can change the file, and so choose another image of the same repository, but no more.
  const digest = parseJson<{ data?: string }>(answer)?.data?.trim();
  return isDigest(digest) ? digest : undefined;
}
