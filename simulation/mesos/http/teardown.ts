import type { ClusterState } from "../cluster-state";
import { MESSAGES } from "../messages";
import { ApiResponse, textResponse } from "./response";

/** Ends a framework, if the leader knows it. */
export function teardown({ frameworks }: ClusterState, framework: string | undefined): ApiResponse {
  if (framework === undefined) return textResponse(400, MESSAGES.noFrameworkId);
  if (!frameworks.some(({ id }) => id === framework)) return textResponse(400, MESSAGES.unknownFramework);
  return { status: 200, event: { kind: "teardown", framework } };
}
