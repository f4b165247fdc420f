import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { startRehearsal } from "../../../simulation/rehearsal";
import { listenOnLoopback, SshClient } from "./ssh-client";
import { temporaryDirectory } from "./support";
import { nodeEnv } from "../../../lib/machine/setup/machine-user-data";

const ADDRESS = "192.0.2.11";
const HOST = {
  name: "server",
  host: ADDRESS,
  address: ADDRESS,
  port: 2222,
  users: ["admin"],
  isBastion: false,
  settings: nodeEnv({ HOST_ADDRESS: ADDRESS }),
};

it("the second shell of --keep can log in to an own host at the address that is printed for it", async () => {
  const { directory, remove } = temporaryDirectory();
  const rehearsal = await startRehearsal({ directory: join(directory, "rehearsal") });
  // The ssh of that shell connects in this way.
  const { port, server } = await listenOnLoopback((socket) => {
    const printed = rehearsal.existingMachines()[0]?.addresses[0] ?? "";
    const accept = rehearsal.sshServerAt(printed, rehearsal.sshPort);
    if (accept === undefined) socket.destroy();
    else accept(socket);
  });
  try {
    await rehearsal.addHosts([HOST]);
    const client = new SshClient(directory, port);
    copyFileSync(rehearsal.privateKeyFile, client.privateKeyFile);

    expect(await client.ssh("hostname")).toMatchObject({ code: 0, stdout: "host-1\n" });
    expect(rehearsal.sshServerAt(ADDRESS, 22)).toBeUndefined();
  } finally {
    server.close();
    await rehearsal.close();
    remove();
  }
});
