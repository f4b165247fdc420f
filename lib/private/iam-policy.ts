import type { IConstruct } from "constructs";
import { withoutTokens } from "./placeholders";

/**
 * Characters of all inline policies of a role, without white space.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
 */
export const MOST_CHARACTERS = 10_240;

/** A policy of IAM, as JSON, that allows what its statements name. */
export function allowing(...statements: object[]): string {
  const Statement = statements.map((statement) => ({ Effect: "Allow", ...statement }));
  return JSON.stringify({ Version: "2012-10-17", Statement });
}

/** The policies that tasks add to masters, by the root of their program. */
const OF_MASTERS = new WeakMap<IConstruct, { roleArn: string; shortest: () => string }[]>();

/**
 * Makes the synth refuse tasks whose policies cannot fit into the masters' role together. AWS would refuse one of them in the middle of a
 * deploy.
 *
 * @param shortest gives the policy of one task, no longer than AWS gets it
 */
export function limitMasterRights(scope: IConstruct, roleArn: string, shortest: () => string): void {
  const all = OF_MASTERS.get(scope.node.root) ?? [];
  OF_MASTERS.set(scope.node.root, all);
  const ofRole = () => all.filter((one) => one.roleArn === roleArn);
  all.push({ roleArn, shortest });
  if (ofRole().length > 1) return;
  scope.node.addValidation({
    validate: () => {
      const policies = ofRole().map((one) => withoutTokens(one.shortest()).replace(/\s/g, ""));
      const { length } = policies.join("");
      if (length <= MOST_CHARACTERS) return [];
      return [
        `the masters' rights for 'secrets' in AWS and for imported roles must have at most ${MOST_CHARACTERS} characters, which is ` +
          `IAM's limit, got at least ${length} in ${policies.length} policies; store several values in one secret and select them with ` +
          "'field', or let tasks read their secrets themselves with a TaskRole",
      ];
    },
  });
}
