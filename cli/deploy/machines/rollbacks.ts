/** A new master gets the image that the folder has now, so it would end a rollback. A rollback of a tag is a pin, which it takes over. */
import { COMMAND } from "../../../client/terminal/command-name";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { changesOf } from "../summary/changes";
import { isRolledBack } from "../summary/comparison";
import type { Answers } from "../summary/declarations";
import { nameList } from "../summary/name-list";
import { isInstalled, tasksOf } from "../summary/tasks";

/**
 * @param answers from `askMasters`
 * @param consent the option with which the command may end a rollback, if it has one
 * @throws Error if a plan installs a service or a job whose image from a folder is rolled back
 */
export function refuseEndedRollbacks(
  { plan = {}, template }: Pick<PlannedStack, "plan" | "template">,
  answers: Answers,
  consent?: string,
): void {
  const { all } = tasksOf(changesOf(plan, template), answers);
  const ended = all
    .filter(isInstalled)
    .filter(({ name, resource }) => isRolledBack(answers.get(resource.cluster)?.get(name)));
  if (ended.length === 0) return;
  throw new Error(
    `this command would end the rollback of ${nameList(ended.map(({ name }) => name))}, and run the version in your folder. Correct ` +
      `your code and deploy it first, or end the rollback with: npx ${COMMAND} rollback --to VERSION` +
      (consent === undefined ? "" : `. To go on with the version in your folder, add ${consent}`),
  );
}
