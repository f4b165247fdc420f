// The real AWS SDKs and restic use the roles of tasks, with credentials that expire within minutes.
import { describeCluster, lab } from "../harness";
import { CLIENTS } from "./declared";
import { prepareImage } from "./image";
import {
  endpointRefuses,
  metadataIsClosed,
  neighbourGetsNothing,
  nothingLeaks,
  onlyMastersAssume,
} from "./refusals";
import {
  backUpSlowly,
  clientsGoOn,
  loseLeader,
  outliveFirstCredentials,
  restartAgentPrograms,
  restore,
} from "./renewals";
import { command, type RoleStack, startStack } from "./role-stack";
import { rotatePassword } from "./rotation";

describeCluster(
  {
    name: "roles",
    masters: 3,
    agents: 1,
    machines: lab({ mesosDisk: true, prepare: prepareImage }),
    start: startStack,
    deploy: { title: "a task, a Compose service and a job each write to a bucket", play: deploy },
    check: (stack) => clientsGoOn(stack),
    recover: ({ cluster }) => cluster.untilServing(),
    destroy: { title: "a destroy leaves no role", play: destroy },
    stop: ({ s3 }) => s3.listener.close(),
  },
  (drill) => {
    drill("role-commands", "a job, `run` and `exec` get the role", runCommands);
    drill("role-neighbour", "a task without a role gets no credentials", neighbourGetsNothing);
    drill("role-trust", "neither an agent nor a task can assume a role", onlyMastersAssume);
    drill("role-metadata", "no task reaches the metadata service", metadataIsClosed);
    drill("secret-rotation", "a rotated password restarts each replica that has it, once", rotatePassword);
    drill("role-backup", "one process of restic outlives its first credentials", backUpSlowly);
    drill("role-restore", "`restore` reads the backup with its role", restore, { after: ["role-backup"] });
    drill("role-expiry", "both SDKs outlive their first credentials", outliveFirstCredentials);
    drill("role-endpoint", "S3 and STS refuse expired and wrong credentials", endpointRefuses);
    drill("role-agent", "renewals go on after the agent's programs restart", restartAgentPrograms);
    drill("role-leader", "renewals go on after the leader loses power", loseLeader, { masters: 3 });
    drill("role-leaks", "no credential is in the state, a journal, a file or Mesos' API", nothingLeaks);
  },
);

async function deploy(stack: RoleStack): Promise<void> {
  await command(stack, "deploy --auto-approve");
  await stack.cluster.remember();
  expect(stack.s3.allowed.map(({ bucket }) => bucket)).toContain("reports");
}

async function runCommands(stack: RoleStack): Promise<void> {
  const { length } = stack.s3.allowed;
  await command(stack, "run report");
  await command(stack, `run ${CLIENTS.python} -- python3 client.py python run`);
  for (const [bucket, service] of Object.entries(CLIENTS))
    await command(stack, `exec ${service} -- python3 client.py ${bucket} exec`);
  const written = stack.s3.allowed.slice(length).filter(({ key }) => !key.startsWith("process-"));
  expect(written.map(({ session, key }) => `${session.role}: ${key}`)).toEqual([
    "reports: today",
    "python: run",
    "javascript: exec",
    "python: exec",
  ]);
}

async function destroy(stack: RoleStack): Promise<void> {
  await command(stack, "destroy --auto-approve");
  expect(stack.project.provider.cloud.objects("aws_iam_role")).toEqual([]);
}
