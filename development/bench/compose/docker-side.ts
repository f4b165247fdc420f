import * as fs from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { fromConda } from "../../../__tests__/support/conda";
import { makeKeyPair } from "../../../simulation/aws/account/key-pair";
import { within } from "../../../simulation/lab/within";
import { forwardPort, joinSockets } from "../../../simulation/project/forward-port";
import { findProgram } from "../../../client/terminal/find-program";
import { shellWord } from "../../../lib/contracts/shell-word";
import { DockerEngine, SOCKET } from "../../docker/docker-engine";
import { type Application, PORT, type Service } from "./application";
import type { SideName } from "./selection";
import type { Side } from "./side";
import { SlowLink } from "./slow-link";
import { progress, verbose, type Workspace } from "./workspace";

const RUN_SSHD = join(__dirname, "../../../__tests__/support/bin/run-sshd");

/** This address and these ports exist only in the engine's own network. */
const HOST = "192.0.2.11";
const [LINK_PORT, SSHD_PORT] = [22, 2222];
/** A second replica of web needs a port too. */
const PUBLISHED: Readonly<Record<Service, readonly number[]>> = { web: [8081, 8082], store: [8083] };

/** Starts a private engine behind a real sshd, for Docker Compose over `ssh://`. */
export async function dockerSide(
  workspace: Workspace,
  application: Application,
  name: Exclude<SideName, "ours">,
): Promise<Side> {
  const directory = workspace.folder(name);
  const engine = workspace.own(await DockerEngine.start({ directory, addresses: [HOST], print: progress }));
  const home = workspace.folder(`${name}-ssh`);
  const sharing = ["-oControlMaster=auto", `-oControlPath=${home}/socket`, "-oControlPersist=yes"];
  writeSshFiles(home, name === "persist" ? sharing : []);
  const link = await startSshd(workspace, engine, home);
  const publish = (service: Service) => ({ ports: [`${PUBLISHED[service].join("-")}:${PORT}`] });
  const services = { web: publish("web"), store: publish("store") };
  fs.writeFileSync(join(application.folder, "compose.override.yaml"), stringify({ services }));
  const urlOf = async (service: Service): Promise<string> => {
    const dial = async () => {
      for (const port of PUBLISHED[service]) {
        const socket = await engine.network.connect(HOST, port).catch(() => undefined);
        if (socket) return socket;
      }
      return undefined;
    };
    return `${workspace.own(await forwardPort(dial)).url}/${service}`;
  };
  const compose = `PATH=${shellWord(home)}:$PATH DOCKER_HOST=ssh://machine@${HOST}${SOCKET} docker compose`;
  return {
    application,
    link,
    urls: { web: await urlOf("web"), store: await urlOf("store") },
    deploy: "up --detach",
    build: "up --detach --build web",
    run: (args) =>
      workspace.succeed(`docker compose ${args}`, () =>
        engine.run(`${compose} ${args}`, application.folder, verbose),
      ),
  };
}

/** Writes the keys of both ends, and an `ssh` that uses them instead of the user's settings. */
function writeSshFiles(home: string, options: readonly string[]): void {
  const [host, user] = [makeKeyPair(""), makeKeyPair("")];
  const ssh = [findProgram("ssh"), "-Fnone", `-i${home}/user`, `-oUserKnownHostsFile=${home}/known_hosts`];
  const files = {
    host: host.private,
    user: user.private,
    "machine.keys": `${user.public}\n`,
    known_hosts: `${HOST} ${host.public}\n`,
    ssh: `#!/bin/sh\nexec ${[...ssh, ...options].map(shellWord).join(" ")} "$@"\n`,
  };
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(join(home, name), text, { mode: 0o700 });
}

/** Starts an sshd that ends with the engine, and returns the link to it. */
async function startSshd(workspace: Workspace, engine: DockerEngine, home: string): Promise<SlowLink> {
  const sshd = fromConda("openssh", "openssh=10.5p1", "sshd");
  const command = ["unshare", "-rm", RUN_SSHD, sshd, home, `${SSHD_PORT}`].map(shellWord).join(" ");
  let log = "";
  void engine.run(command, home, (line) => (log += `${line}\n`));
  await within(30, "the start of sshd", () => {
    if (!log.includes("Server listening")) throw new Error(log);
  });
  const link = new SlowLink();
  workspace.own(await engine.network.listen(LINK_PORT)).on("connection", (client) =>
    link.carry(client.setNoDelay(), (server) => {
      engine.network.connect("127.0.0.1", SSHD_PORT).then(
        (socket) => joinSockets(server, socket),
        () => server.destroy(),
      );
    }),
  );
  return link;
}
