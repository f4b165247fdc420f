/** A shop with real PostgreSQL and MariaDB, whose previews get production's data. It needs root and buildah. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { boxImage } from "../cycle/containers/box-image";
import { buildImages } from "../drills/applications/images/build-images";
import { KeptProject, writeHostsProject } from "../simulation/kept-project";

/** Its second job must find both databases by their names, the files of its service, and no other network. */
export const POLICY = `
if (environment.isProduction) new DataCopyPolicy(stack, "DataCopies", {
  cluster,
  environments: ["staging", "pr-*", "edge"],
  jobs: [
    { taskName: "shop-db", sql: "UPDATE users SET mail = id || '@example.com';" },
    { taskName: "shop-web", command: ["sh", "-c", "nc db 5432 </dev/null && nc orders 3306 </dev/null && ! ip link | grep eth && rm /avatars/*"] },
    { taskName: "shop-orders", sql: "UPDATE orders SET address = 'Beispielstraße';" },
  ],
});`;

/** @param root has a folder with the application for each computer */
export const shopProgram = (root: string, policy: string): string => `
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, DataCopyPolicy, Environment, HostCluster, RouteCertificate } from "cdktf-mesos";

const hosts = (stack: TerraformStack, clusterName: string, host: string) => new HostCluster(stack, "Mesos", {
  clusterName, masters: [{ host }], agents: [{ host }], ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
  router: { cidrs: ["0.0.0.0/0"] },
});
const app = new App();
const production = new TerraformStack(app, "shop");
const machines = hosts(production, "shop", "192.0.2.11");
const environment = new Environment(production, "Environment", { names: ["staging", "pr-*", "edge", "demo"] });
const stack = environment.stack;
const cluster = environment.name === "edge" ? hosts(stack, "edge", "192.0.2.21") : environment.use(machines);
const routes = [{ host: environment.name + ".example.com", port: 8080, certificate: RouteCertificate.none() }];
const size = { memoryMiB: 512, cpus: 0.1 };
new ComposeApplication(stack, "Application", {
  cluster, applicationName: "shop", files: ["${root}/" + (process.env.COMPUTER ?? "laptop")],
  services: { web: { routes, ...size }, db: size, orders: size, migrate: size, "migrate-orders": size },
});
${policy}
app.synth();
`;

/** Deploys production in a rehearsal. The laptop has only its secrets, and the runner only those of the other environments. */
export async function rehearseShop(directory: string): Promise<KeptProject> {
  const write = (file: string, text: string): void => {
    fs.mkdirSync(join(directory, file, ".."), { recursive: true });
    fs.writeFileSync(join(directory, file), text);
  };
  const images = {
    "docker.io/library/postgres:15": "postgres",
    "docker.io/library/mariadb:10.11": "mariadb",
  };
  const { layout } = await buildImages([{ images }], () => undefined);
  await boxImage(directory);
  write(
    "storage.conf",
    `[storage]\ndriver = "vfs"\ngraphroot = "${directory}/images"\nrunroot = "${directory}/run"\n`,
  );
  for (const [computer, suffixes] of Object.entries({
    laptop: [""],
    runner: [".staging", ".pr", ".edge", ".demo"],
  })) {
    fs.cpSync(join(__dirname, "shop"), join(directory, computer), { recursive: true });
    execFileSync("tar", [
      "-cf",
      join(directory, computer, "busybox.tar"),
      "-C",
      join(directory, "root"),
      "bin",
      "etc",
    ]);
    write(`${computer}/index.html`, "first");
    write(`${computer}/settings/theme`, `of the ${computer}`);
    if (computer === "laptop") write("laptop/settings/.env.local", "API_TOKEN=hush-local");
    for (const suffix of suffixes) {
      write(`${computer}/.env${suffix}`, `DB_PASSWORD='hush-${suffix.slice(1) || "production"} "$é'`);
      write(`${computer}/settings/.env${suffix}`, `API_TOKEN=hush-token${suffix}`);
    }
  }
  const project = join(directory, "project");
  writeHostsProject(project);
  write("project/main.ts", shopProgram(directory, ""));
  const command = join(__dirname, "../../tools/bin/cdktf-mesos.js");
  const builder = {
    CDKTF_MESOS_BUILDER: "buildah",
    CONTAINERS_STORAGE_CONF: join(directory, "storage.conf"),
  };
  return KeptProject.run([command, "rehearse", "--keep", "--image", layout], project, builder);
}
