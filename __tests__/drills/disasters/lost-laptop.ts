import { rmSync } from "node:fs";
import { runScript } from "../lab-cluster";
import { DEPLOY } from "../rented/shell";
import { requireText } from "../require-text";
import { edit, type Laptop, newLaptop, type } from "./laptop";
import { admit, type Site } from "./site";

const PLAIN_DEPLOY = "cdktf deploy --auto-approve --skip-provider-lock";

/** Prints the checksums of the server's passwords and settings, and the processes of the cluster's own services. */
const SERVER_FACTS = `find /etc/cdktf-mesos -type f -exec sha256sum {} + | sort
systemctl show --property=Id,MainPID zookeeper mesos-master mesos-agent mesos-launcher`;

/** Deletes the laptop with its key, state and host-key records, and sets up another. */
export function replaceLaptop(site: Site): void {
  rmSync(site.laptop.home, { recursive: true });
  site.laptop = newLaptop(site.laptop.office);
}

/** A new laptop first tries `cdktf deploy`, and then the command that this advises. */
export async function loseLaptop(site: Site): Promise<void> {
  replaceLaptop(site);
  const { laptop, server, cluster } = site;
  await admit(server, laptop);
  const before = await runScript(server, SERVER_FACTS);
  await cluster.whileTasksGoOn(async () => {
    requireText(
      "the refusal",
      await type(laptop, PLAIN_DEPLOY, 1),
      /does not have its state.*npx cdktf-mesos deploy/s,
    );
    expect(await runScript(server, SERVER_FACTS)).toBe(before);
    requireText("the output", await type(laptop, DEPLOY), /fetched the state from the masters/);
    await type(laptop, "cdktf-mesos status");
  });
  expect(await runScript(server, SERVER_FACTS)).toBe(before);
}

/** Two clones deploy the same change at once. The one that is refused then finds it done. */
export async function deployAtOnce(site: Site): Promise<void> {
  changeWeb(site.laptop);
  const laptops = [site.laptop, await addColleague(site)];
  let outputs: string[] = [];
  const ended = await site.cluster.endedBy(async () => {
    outputs = await Promise.all(laptops.map((laptop) => type(laptop, `${DEPLOY}; echo "exit code $?"`)));
  });
  const codes = outputs.map((output) => /^exit code (\d+)$/m.exec(output)?.[1]);
  expect([...codes].sort()).toEqual(["0", "1"]);
  expect(ended.map(({ name }) => name)).toEqual(["notes-web"]);
  const refused = codes.indexOf("1");
  expect(outputs[refused]).toMatch(/the cluster home is locked by/);
  await site.cluster.whileTasksGoOn(async () =>
    requireText("the output", await type(laptops[refused] as Laptop, DEPLOY), /fetched the state/),
  );
}

/** After `cdktf deploy`, another clone must stop until the first has run one of our commands. */
export async function deployPlainly(site: Site): Promise<void> {
  const { laptop, cluster } = site;
  changeWeb(laptop);
  const ended = await cluster.endedBy(() => type(laptop, PLAIN_DEPLOY));
  expect(ended.map(({ name }) => name)).toEqual(["notes-web"]);
  const colleague = await addColleague(site);
  await cluster.whileTasksGoOn(async () => {
    requireText("the refusal", await type(colleague, DEPLOY, 1), /is outdated/);
    requireText("the output", await type(laptop, "cdktf-mesos status"), /updated the masters' copy/);
    await type(colleague, DEPLOY);
  });
}

/** Sets up a second laptop, which may log in too. */
export async function addColleague({ laptop, server }: Site): Promise<Laptop> {
  const colleague = newLaptop(laptop.office);
  await admit(server, laptop, colleague);
  return colleague;
}

function changeWeb(laptop: Laptop): void {
  edit(laptop, "../compose.yaml", /VERSION: .*/, `VERSION: "${Date.now()}"`);
}
