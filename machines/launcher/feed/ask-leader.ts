import { callLauncher } from "../../runtime/feed/call";
import type { Answer, Question } from "../../runtime/feed/messages";
import type { View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { leads } from "../model/declared";

/** Calls the leading launcher. Undefined if that serves no feed, or does not respond. */
export async function askLeader(host: Host, view: View, question: Question): Promise<Answer | undefined> {
  if (view.leader === undefined) return undefined;
  let answer: Answer | undefined;
  const master = leads(host, view) ? host.address : view.leader.address;
  await callLauncher(host, {
    master,
    topic: "network",
    first: { question },
    message: (one) => (answer = one.answer),
  });
  return answer;
}
