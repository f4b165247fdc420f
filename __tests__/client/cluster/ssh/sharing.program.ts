import { execFile } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { findProgram } from "../../../../client/terminal/find-program";

const REPOSITORY = join(__dirname, "../../../..");

test.each([
  ["the end of a command", 'bash client/cluster/bin/close-logins "$1" </dev/null'],
  ["the end of Terraform", 'bash client/cluster/bin/close-logins "$1" none'],
  [
    "the check of a connection",
    `node -r tsx/cjs -e 'require("./client/cluster/ssh/sharing").isClosed(process.argv[1])' "$1/0.socket"`,
  ],
])("%s connects to no host if the shared socket closes without an answer", async (_, script) => {
  const folder = fs.mkdtempSync("/tmp/closing-socket-");
  const [sockets, dialed] = [join(folder, "sockets"), join(folder, "dialed")];
  fs.mkdirSync(sockets);
  // The first ProxyCommand counts, so this one runs only where ssh would have used the network.
  const wrapper = `#!/bin/sh\nexec '${findProgram("ssh")}' "$@" -o 'ProxyCommand=touch ${dialed}'\n`;
  fs.writeFileSync(join(folder, "ssh"), wrapper, { mode: 0o755 });
  let requests = 0;
  const server = createServer((socket) => {
    requests++;
    socket.destroy();
  });
  try {
    await once(server.listen(join(sockets, "0.socket")), "listening");
    const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` };
    await promisify(execFile)("bash", ["-c", script, "bash", sockets], { cwd: REPOSITORY, env });

    expect({ requests, hasDialed: fs.existsSync(dialed) }).toEqual({ requests: 1, hasDialed: false });
  } finally {
    server.close();
    fs.rmSync(folder, { recursive: true });
  }
});
