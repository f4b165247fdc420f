import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab } from "../../../simulation/lab";
import { bootPlainMachine } from "../../../simulation/lab/plain-machine";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { changeContext } from "../edit-project";
import { takeAddresses } from "../hosts/footprint";
import { startAuthority } from "../routes/authority";
import { AUTHORITY, AUTHORITY_PORT } from "../routes/declared";
import type { Application } from "../applications/application";
import { CERTIFICATE_SEC } from "../applications/application-stack";
import { Browser } from "../applications/browser";
import type { BuiltImages } from "../applications/images/build-images";
import { Site } from "../applications/site";
import { WAGTAIL } from "../applications/sites/wagtail";
import { WORDPRESS } from "../applications/sites/wordpress";
import type { Declared } from "./declared";
import { EverydayProject } from "./everyday-project";
import { HELLO_URL, publishHello } from "./hello";

const [SERVER, AGENT] = ["192.168.1.11", "192.168.1.12"];

/** Boots two plain hosts and an authority for certificates, and writes the project. Nothing is deployed yet. */
export async function setUp(
  { lab, directory, standIns, startProject }: LabPlace,
  { builderEnv }: BuiltImages,
  print: (line: string) => void,
): Promise<EverydayProject> {
  const [server] = await Promise.all([boot(lab, 1, SERVER, "master-agent"), boot(lab, 2, AGENT, "agent")]);
  const ca = await startAuthority(lab, [server], { directory, print }, CERTIFICATE_SEC);
  for (const url of [WORDPRESS.url, WAGTAIL.url, HELLO_URL]) lab.addName(new URL(url).hostname, SERVER);
  await publishHello(standIns.artifacts, "release-1");
  const simulated = await startProject({
    context: { "cdktf-mesos:labArtifacts": standIns.routes, everyday: declaredIn(lab) },
    folderImages: { build: true, print, env: builderEnv },
  });
  // The drills work in the copy, so relative paths must begin there.
  changeContext(simulated, { "cdktf-mesos:originalProject": undefined });
  const copy = (application: Application) => {
    const browser = new Browser(application.url, (port) => server.connect(port), ca);
    const site = new Site(application, path.join(simulated.project, application.name), browser);
    site.copyProject(builderEnv);
    return site;
  };
  const [blog, cms] = [copy(WORDPRESS), copy(WAGTAIL)];
  fs.mkdirSync(path.join(blog.folder, "dumps"));
  const environmentFile = path.join(directory, "environment.sh");
  // If the command is missing, npx must fail, and not download a package of that name.
  simulated.writeEnvironment(environmentFile, {
    CDKTF_MESOS_IMAGE_LOOKUP: "off",
    npm_config_yes: "false",
    npm_config_update_notifier: "false",
  });
  return new EverydayProject({
    simulated,
    blog,
    cms,
    registries: standIns.artifacts,
    environmentFile,
    print,
  });
}

/** Deploys for the first time, and does what the owners of the applications do next. */
export async function firstDeploy(project: EverydayProject): Promise<void> {
  await project.type("npx cdktf-mesos deploy --auto-approve");
  await takeAddresses(project.cluster.all.map((machine) => ({ machine })));
  await project.cluster.remember();
  await Promise.all([project.setting.blog.setUp(), project.setting.cms.setUp()]);
}

function boot(lab: Lab, number: number, address: string, roles: string) {
  const names = { name: `home${number}-${roles}-${number}`, dnsName: `server-${number}.home.arpa` };
  return bootPlainMachine(lab, { number, address, cidr: "192.168.1.0/24", ...names });
}

function declaredIn({ privateKeyFile, sshPort }: Lab): Declared {
  return {
    cluster: {
      masters: [{ host: SERVER }],
      agents: [{ host: SERVER }, { host: AGENT }],
      ssh: { user: "admin", privateKeyFile, port: sshPort },
      router: { cidrs: ["0.0.0.0/0"], acmeServer: `https://${AUTHORITY}:${AUTHORITY_PORT}/dir` },
    },
  };
}
