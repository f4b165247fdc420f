// Tasks keep trying every port of each other and of the cluster. No undeclared connection may succeed during a drill, and all declared
// ones must work after it.
import { describeCluster, lab } from "../harness";
import { checkBefore, checkRefusals, reuseAddress, update } from "./changes";
import { loseAgent, loseLeader, restartAgent, silenceMasters } from "./failures";
import { IsolationStack } from "./isolation-stack";

/** The drills need these machines, whatever `--masters` and `--agents` say. */
const SIZE = { masters: 3, agents: 3 };

describeCluster(
  {
    name: "isolation",
    ...SIZE,
    machines: lab({ onlyContainers: true }),
    start: async ({ startProject }, options) =>
      new IsolationStack(await startProject(), { ...options, ...SIZE }),
    deploy: {
      title: "a cluster runs tasks with every kind of protection",
      play: (stack) => stack.deploy({ version: 1 }),
    },
    recover: async (stack) => {
      stack.probes.hold({});
      await stack.cluster.untilHealthy();
      await stack.findNodes();
      await stack.compare();
    },
    destroy: {
      title: "it is destroyed",
      play: (stack, report) => {
        stack.probes.stop();
        report(`the tasks tried ${stack.probes.tries} connections`);
        return stack.destroy();
      },
    },
    stop: ({ probes }) => probes.stop(),
  },
  (drill) => {
    drill(
      "isolation-refusals",
      "`status` and `events` name a refused connection, with the line to add",
      checkRefusals,
    );
    // From here on, too many connections are refused for the first drill.
    drill(
      "isolation-declared",
      "tasks reach exactly their declared targets, from their first packet on",
      checkBefore,
      { lasting: true },
    );
    drill(
      "isolation-address",
      "an unprotected task gets the address of a linked one, and not its links",
      reuseAddress,
    );
    drill("isolation-update", "an update adds a link and removes one, and open connections survive", update, {
      lasting: true,
    });
    drill("isolation-agent-restarts", "Mesos restarts on all agents, and their tasks go on", restartAgent);
    drill(
      "isolation-agent-lost",
      "an agent loses power, others take over its tasks, and it boots again",
      loseAgent,
    );
    drill(
      "isolation-leader-lost",
      "the leading master loses power, and the next one protects a new task",
      loseLeader,
    );
    drill("isolation-no-master", "no master answers", silenceMasters);
  },
);
