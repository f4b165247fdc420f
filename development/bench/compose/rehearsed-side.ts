import * as fs from "node:fs";
import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { join } from "node:path";
import { ONE_SERVER } from "../../../__tests__/simulation/kept-project";
import type * as projects from "../../../simulation/project/simulated-project";
import type * as rehearsals from "../../../simulation/rehearsal";
import { openFront } from "../../../simulation/rehearsal/front";
import { urlEnvironment } from "../../../client/terminal/cluster-url";
import { type Application, PORT } from "./application";
import { copyProduct, writeProject } from "./product";
import type { Side } from "./side";
import { SlowLink } from "./slow-link";
import { verbose, type Workspace } from "./workspace";

const DEPLOY = "deploy --auto-approve";

const program = (folder: string): string => `import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster } from "cdktf-mesos";

${ONE_SERVER}
new ComposeApplication(stack, "Shop", {
  cluster, files: [${JSON.stringify(folder)}],
  services: { web: { routes: [{ port: ${PORT} }] }, store: { routes: [{ port: ${PORT}, path: "/store" }] } },
});
app.synth();
`;

/** Starts a rehearsal of one server. */
export async function rehearsedSide(workspace: Workspace, application: Application): Promise<Side> {
  const product = copyProduct(workspace.folder("product"));
  const source = writeProject(workspace.folder("source"), product);
  fs.writeFileSync(join(source, "main.ts"), program(application.folder));

  const load = createRequire(join(product, "simulation/"));
  const { startRehearsal } = load("./rehearsal/index.ts") as typeof rehearsals;
  const { SimulatedProject } = load("./project/simulated-project.ts") as typeof projects;
  const link = new SlowLink();
  const folderImages = { build: true, print: verbose, env: ownBuilder(workspace.folder("images")) };
  const project = await workspace.rehearsal("rehearsal", async (directory) => {
    const account = behind(link, await startRehearsal({ directory, connected: true }));
    return SimulatedProject.start(account, { source, directory, folderImages });
  });
  const { url } = workspace.own(await openFront(project.account));
  const options = { env: urlEnvironment(url), onLine: verbose };
  return {
    application,
    link,
    urls: { web: `${url}/web`, store: `${url}/store` },
    deploy: DEPLOY,
    build: DEPLOY,
    run: (args) =>
      workspace.succeed(`cdktf-mesos ${args}`, () => project.cdktfMesos(args.split(" "), options)),
  };
}

/** The same account, with its SSH servers at the far end of a link. */
function behind(link: SlowLink, account: rehearsals.Rehearsal): rehearsals.Rehearsal {
  return {
    ...account,
    sshServerAt: (...place) => {
      const accept = account.sshServerAt(...place);
      // the servers of a rehearsal take any stream
      return accept && ((client) => link.carry(client, (server) => accept(server as Socket)));
    },
  };
}

/** Environment of a buildah that keeps its images in a folder. */
function ownBuilder(folder: string): NodeJS.ProcessEnv {
  const storage = join(folder, "storage.conf");
  fs.writeFileSync(
    storage,
    `[storage]\ndriver = "vfs"\ngraphroot = "${folder}/images"\nrunroot = "${folder}/run"\n`,
  );
  return { ...process.env, CDKTF_MESOS_BUILDER: "buildah", CONTAINERS_STORAGE_CONF: storage, TMPDIR: folder };
}
