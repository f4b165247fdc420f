import { SOCK_SHOP_SERVICES } from "../../../../lib/sock-shop/services";
import { temporaryDirectory } from "../rehearsal/support";
import { FirstRelease } from "./first-release";

const SERVICES = SOCK_SHOP_SERVICES.map(({ name }) => name);

describe("a cluster that the first release made with TLS, on which no task starts", () => {
  const { directory, remove } = temporaryDirectory();
  let release: FirstRelease;

  beforeAll(async () => {
    release = await FirstRelease.start(directory, SERVICES, { CDKTF_MESOS_TLS: "true" });
    await release.mustSucceed("deploy", "mesos");
  }, 1_200_000);

  afterAll(async () => {
    await release.close();
    remove();
  }, 120_000);

  /** The addresses of the agents in Terraform's state. */
  async function agents(): Promise<string[]> {
    const { output } = await release.project.terraform("mesos", ["state", "list"], { env: release.env });
    return output.split(/\s+/).filter((address) => /^aws_instance.*Agent/.test(address));
  }

  it("runs all services once its agents are replaced, as docs/upgrade.md describes", async () => {
    const { project, cluster, env } = release;
    const [master] = cluster.masters;
    await release.leaveFailedUnit();
    release.update();

    expect(await project.cdktf(["synth"], { env })).toMatchObject({ code: 0 });
    const replaced = (await agents()).map((address) => `-replace=${address}`);
    expect(replaced).toHaveLength(2);
    await release.mustEndWell(project.terraform("mesos", ["apply", "-auto-approve", ...replaced], { env }));
    await release.mustSucceed("deploy", "mesos", "sock-shop");

    await cluster.remember();
    await cluster.untilHealthy();
    expect(Object.keys(cluster.declared).sort()).toEqual([...SERVICES].sort());
    expect(cluster.masters.map(({ id }) => id)).toEqual([master?.id]);
  }, 1_200_000);
});
