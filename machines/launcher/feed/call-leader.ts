import { callLauncher } from "../../runtime/feed/call";
import type { FeedResponse, Question } from "../../runtime/feed/messages";
import type { View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { leads } from "../model/declared";

/** Calls the leading launcher. Undefined if that serves no feed, or does not respond. */
export async function callLeader(
  host: Host,
  view: View,
  question: Question,
): Promise<FeedResponse | undefined> {
  if (view.leader === undefined) return undefined;
  let response: FeedResponse | undefined;
  const master = leads(host, view) ? host.address : view.leader.address;
  await callLauncher(host, {
    master,
    topic: "network",
    first: { question },
    message: (one) => (response = one.answer),
  });
  return response;
}
