// The transfer and the switch of `deploy --data-from`, without a project. The variable COPY has the cluster and the pairs of volumes.
const { join } = require("node:path");

const fileOf = (name) => join(__dirname, "../../../..", name);
const load = (name) => require(fileOf(name));
load("cli/loader");
const withoutLogin = { sshArgs: () => [], SSH_COULD_NOT_CONNECT: 255 };
require.cache[fileOf("client/cluster/ssh/ssh-args.ts")] = { loaded: true, exports: withoutLogin };
const { findTransfers, requireSpace, unpackCopy } = load("cli/deploy/data-from/transfer.ts");
const { switchAll } = load("client/cluster/volumes/volume-data.ts");
const { withVolumeLocks } = load("client/cluster/volumes/volume-lock.ts");

async function copy({ cluster, volumes, backups }) {
  const source = { name: "production", cluster };
  const transfers = await findTransfers(source, { volumes }, backups);
  await requireSpace(source, cluster, transfers);
  const targets = volumes.map(({ to }) => to);
  await withVolumeLocks(cluster, targets, { kind: "restore" }, async (locked) => {
    for (const [index, volume] of locked.entries())
      await unpackCopy(source, cluster, volume, transfers.slice(index));
    await switchAll(cluster, locked);
  });
}

copy(JSON.parse(process.env.COPY)).catch(({ message }) => {
  console.error(message);
  process.exitCode = 1;
});
