// Loaded before the program `cdktf-mesos`. It replaces Terraform and the project's files by the cluster in the variable SITE.
const { join } = require("node:path");

const REPOSITORY = join(__dirname, "../../../..");
require(join(REPOSITORY, "cli/loader"));

const cluster = JSON.parse(process.env.SITE);
const nothing = () => undefined;
const none = () => [];
const runner = { name: "home", template: {}, state: none, plan: () => ({}) };

async function inSession(_names, _options, afterStop, work) {
  const { SafeStop } = require(join(REPOSITORY, "client/terraform/safe-stop.ts"));
  const stop = new SafeStop();
  try {
    await work({ chosen: [runner], runnerOf: () => runner, stop });
  } catch (error) {
    if (!stop.signal.aborted) throw error;
    console.error(afterStop);
    process.exitCode = stop.exitCode;
  } finally {
    stop[Symbol.dispose]();
  }
}

const MODULES = {
  "client/cluster/ssh/ssh-args": { sshArgs: none, SSH_COULD_NOT_CONNECT: 255 },
  "client/cluster/chosen-cluster": {
    cluster: () => cluster,
    deployedProject: () => ({ cluster: () => cluster }),
    messageOf: (error) => error.message,
  },
  "cli/commands/accept-host-key/accept-host-key": { acceptChangedKeys: nothing },
  "cli/commands/recover/declared": {
    readTemplates: nothing,
    refuseUnsetVariables: nothing,
    chooseHostCluster: () => ({ home: "home", users: [] }),
    declaredCluster: () => cluster,
  },
  "cli/commands/recover/environments": { environmentAdvice: none },
  "cli/commands/recover/losses": {
    requireUsable: nothing,
    lossesOf: ({ volumes }, _state, _answers, contents) => ({
      blank: [],
      left: [],
      adopted: [],
      lost: volumes.filter(({ name }) => contents.get(name) === "blocked"),
    }),
  },
  "cli/commands/recover/resources": {
    withBlocks: none,
    lostResources: none,
    mountersOf: none,
    setUpTargets: none,
    exceedsRecovery: nothing,
    isDisposable: nothing,
    backupJobs: () => ["nightly"],
  },
  "cli/deploy/deploy": { deployStacks: nothing },
  "cli/deploy/planned-commits": { refuseOlderCommits: nothing },
  "cli/deploy/session": { inSession },
  "cli/deploy/start": { requireTerminal: nothing, afterSynth: (_options, load) => load() },
  "cli/migration/old-commands-recover": {
    oldFormatMarks: none,
    checkOldRecovery: () => ({ lines: [], whyNoBackup: nothing }),
  },
};

for (const [name, exports] of Object.entries(MODULES))
  require.cache[join(REPOSITORY, `${name}.ts`)] = { loaded: true, exports };
