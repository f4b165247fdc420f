import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "./command";
import { rehearse } from "./rehearse";
import { REPOSITORY } from "../repository";

const PASSWORD = "password-of-the-trial";

/** Makes the installed tools create a project for a Compose file, inside the application's folder, and rehearses it unchanged. */
export function tryCompose(project: string): void {
  const application = join(project, "blog");
  for (const name of ["compose.yaml", "nginx.conf"])
    cpSync(join(REPOSITORY, "examples/compose", name), join(application, name));
  writeFileSync(join(application, ".env"), `DB_PASSWORD=${PASSWORD}\n`);
  const cluster = join(application, "cluster");
  const run = (folder: string, ...args: string[]) => command(folder, "npx", "--no-install", ...args);
  // With a key and an address, new connects to nothing.
  const server = ["--host", "admin@203.0.113.7", "--key", "key", "--address", "198.51.100.4"];
  run(application, "cdktf-mesos", "new", "cluster", "--compose", "compose.yaml", ...server);
  run(cluster, "cdktf-mesos", "synth");
  if (readFileSync(join(cluster, "cdktf.out/stacks/cluster/cdk.tf.json"), "utf8").includes(PASSWORD))
    throw new Error("cdk.tf.json must have no value of .env, got DB_PASSWORD");
  rehearse(cluster, []);
}
