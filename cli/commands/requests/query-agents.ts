import { readFileSync } from "node:fs";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { onHost } from "../../../client/cluster/ssh/run";
import { localTime } from "../../../client/terminal/past-time";
import { COMMAND, warn } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import { loaderCommand } from "../../../machines/protocol/program-loader";
import type { Found, Query } from "../../../machines/protocol/request-log";
import { agentProgramFile } from "../cp/program";

/**
 * Sends a query to all agents. One that fails or has a gap in its log is reported, and sets the exit code to 1.
 *
 * @param first gets the first responses of all
 * @param later gets each further response, after those
 * @throws Error if no agent answers, or none has a log
 */
export async function queryAgents(
  cluster: DeployedCluster,
  query: Query,
  first: (responses: readonly Found[]) => void,
  later: (answer: Found) => void,
): Promise<void> {
  const input = readFileSync(agentProgramFile("request-log"));
  const command = loaderCommand(
    input.length,
    `requests ${Buffer.from(JSON.stringify(query)).toString("base64")}`,
  );
  const stop = new AbortController();
  let waiting: Found[] | undefined = [];
  const sessions = cluster.agents.map((host) => {
    let settle: ((found?: Found) => void) | undefined;
    const answer = new Promise<Found | undefined>((resolve) => (settle = resolve));
    const onLine = (line: string): void => {
      const found = JSON.parse(line) as Found;
      for (const [since, until] of found.gaps ?? []) {
        const end = until > Date.now() ? "now" : localTime(until / 1000);
        warn(
          `requests of ${machineName(cluster, host)} are missing from ${localTime(since / 1000)} until ${end}: it could not write its log, as on a full disk`,
        );
        process.exitCode = 1;
      }
      if (settle !== undefined) settle(found);
      else if (waiting !== undefined) waiting.push(found);
      else later(found);
      settle = undefined;
    };
    const options = { input, keepsInputOpen: query.follows, onLine, signal: stop.signal };
    const ended = onHost(cluster, host, command, options).then(({ status, stderr }) => {
      if (status !== 0 && !stop.signal.aborted) {
        warn(
          printable(
            `the requests of ${machineName(cluster, host)} are missing: ${stderr || `it has ended with ${status}`}`,
          ),
        );
        process.exitCode = 1;
      }
      settle?.();
    });
    return { answer: Promise.race([answer, ended.then(() => undefined)]), ended };
  });
  try {
    const responses = (await Promise.all(sessions.map(({ answer }) => answer))).flatMap((one) => one ?? []);
    if (responses.length === 0) throw new Error("no agent could be queried");
    if (responses.every(({ isOff }) => isOff))
      throw new Error(
        `this cluster has no log of requests; give it 'router' without 'requestLog: false', and run: npx ${COMMAND} deploy`,
      );
    first(responses);
    waiting.forEach(later);
    waiting = undefined;
    await Promise.all(sessions.map(({ ended }) => ended));
  } finally {
    stop.abort();
  }
}
