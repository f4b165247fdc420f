import { connectCommand, inContainer } from "../../../drills/lab-cluster";
import { SOCK_SHOP_SERVICES } from "../../../../lib/sock-shop/services";
import { SKIP_SYNTH } from "../../../../tools/simulation/project/narrated-run";
import { temporaryDirectory } from "../rehearsal/support";
import { FirstRelease } from "./first-release";

const STACKS = ["mesos", "sock-shop"];

/** Among them one with a database, and one whose definition this version corrects. `takeover.cycle.ts` has the whole shop. */
const SERVICES = ["payment", "catalogue", "catalogue-db", "carts", "carts-db"];

/** For each of the services, the command that connects to it. */
const CONNECTIONS = SOCK_SHOP_SERVICES.filter(({ name }) => SERVICES.includes(name)).map(({ name, ports }) =>
  connectCommand(name, ports?.[0]),
);

/** A checksum of every file below the secrets of a machine. */
const SECRETS = "cd /etc/cdktf-mesos/secrets && find . -type f ! -name joined | sort | xargs sha256sum";

describe("a cluster that the first release made, on machines that boot", () => {
  const { directory, remove } = temporaryDirectory();
  let release: FirstRelease;

  beforeAll(async () => {
    release = await FirstRelease.start(directory, SERVICES);
    await release.mustSucceed("deploy", ...STACKS);
    await release.cluster.remember();
    await release.cluster.untilHealthy();
  }, 1_200_000);

  afterAll(async () => {
    await release.close();
    remove();
  }, 120_000);

  async function seen() {
    const { cluster } = release;
    const secrets = cluster.all.map((machine) => machine.run(["/bin/bash", "-c", SECRETS]));
    return {
      machines: cluster.all.map(({ id }) => id),
      tasks: (await cluster.tasks()).map(({ id, framework }) => `${id} ${framework}`).sort(),
      secrets: (await Promise.all(secrets)).map(({ stdout }) => stdout),
    };
  }

  it("keeps every machine, task and password, and no failed unit, when the new version is deployed", async () => {
    const before = await seen();
    await release.leaveFailedUnit();
    release.update();

    await release.mustSucceed("deploy", ...STACKS);
    await release.cluster.untilHealthy();

    expect(await seen()).toEqual(before);
  }, 600_000);

  it("serves again when its only master is replaced, on the network that its old agents have", async () => {
    const { cluster, project } = release;
    const [before] = cluster.masters;
    const agents = cluster.agents.map(({ id }) => id);
    const master = project
      .state("mesos")
      .resources.find(
        ({ type, instances }) => type === "aws_instance" && instances[0]?.attributes.id === before?.id,
      );

    const replace = ["apply", "-input=false", "-auto-approve", `-replace=aws_instance.${master?.name}`];
    await release.mustEndWell(project.terraform("mesos", replace, { env: release.env }));
    await release.mustSucceed("deploy", ...STACKS, SKIP_SYNTH);
    await cluster.untilHealthy();

    // Mesos may put all tasks on one agent, so the agents connect too. Tasks of the first release are not protected.
    const tasks = await cluster.tasks();
    for (const connect of CONNECTIONS) {
      for (const agent of cluster.agents) expect(await agent.run(connect)).toMatchObject({ code: 0 });
      for (const { machine, id } of tasks)
        expect(await inContainer(machine, id, ...connect)).toMatchObject({ code: 0 });
    }
    expect(cluster.masters.map(({ id }) => id)).not.toContain(before?.id);
    expect(cluster.agents.map(({ id }) => id)).toEqual(agents);
  }, 600_000);

  it("is destroyed, and nothing is left", async () => {
    await release.mustSucceed("destroy", ...STACKS, SKIP_SYNTH);

    for (const stack of STACKS) expect(release.project.state(stack).resources).toEqual([]);
    expect(release.project.account.machines()).toEqual([]);
  }, 600_000);
});
