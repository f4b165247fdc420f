/** The page on production's data, with real PostgreSQL and MariaDB. It needs root, buildah and restic. */
import { once } from "node:events";
import * as fs from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { ReplicaStatus } from "../../client/cluster/replicas";
import type { KeptProject } from "../simulation/kept-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { describeTerraform } from "../support/terraform";
import { POLICY, rehearseShop, shopProgram } from "./shop-project";

const DEPLOY = "deploy --auto-approve";
const COPY = `${DEPLOY} pr-1 --data-from production`;

/** The expected contents of both databases and the avatar directory, before and after anonymization. */
const [REAL, CHANGED] = [
  ["1000 1000@shop", "1000 Real Street", "face"],
  ["1000 1000@example.com", "1000 Beispielstraße", ""],
];

describeTerraform("a shop whose previews get production's data", () => {
  const { directory, remove } = temporaryDirectory();
  const restic = `RESTIC_PASSWORD=test RESTIC_REPOSITORY=${directory}/backups`;
  let kept: KeptProject;
  let project: string;

  const line = (computer: "laptop" | "runner", words: string) =>
    `cd ${computer === "laptop" ? "." : ".runner"}; ${restic} COMPUTER=${computer} exec npx cdktf-mesos ${words}`;

  async function type(computer: "laptop" | "runner", words: string, code = 0): Promise<string> {
    const run = await kept.shell(line(computer, words));
    if (process.env.VERBOSE) process.stderr.write(`${computer}$ ${words}\n${run.output}\n\n`);
    if (run.code !== code)
      throw new Error(`${words} must exit with ${code}, got ${run.code}:\n${run.output.slice(-6000)}`);
    expect(run.output).not.toContain("hush");
    return run.output;
  }

  /** Each client logs in over the network, with the password of its own environment. */
  function query(stack: string, users: string, orders: string): Promise<string[]> {
    const exec = (service: string, command: string) =>
      type(
        stack === "production" ? "laptop" : "runner",
        `exec --stack ${stack} ${service} -- sh -c '${command}'`,
      );
    return Promise.all([
      exec("db", `PGPASSWORD=$POSTGRES_PASSWORD psql --host=db --username=shop -AtF " " -c "${users}"`),
      exec(
        "orders",
        `MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb --user=root -e "DO 1" && ` +
          `MYSQL_PWD=$MARIADB_PASSWORD mariadb --host=orders --user=shop --default-character-set=utf8mb4 -N shop -e "${orders}"`,
      ),
      exec("web", "ls /avatars"),
    ]);
  }

  const dataOf = async (stack: string) =>
    (
      await query(stack, "SELECT count(*), min(mail) FROM users", "SELECT count(*), min(address) FROM orders")
    ).map((text) => text.replace(/\s+/g, " "));
  const page = async (name: string) =>
    (await kept.shell(`curl --silent --header 'Host: ${name}.example.com' ${kept.url}`)).output;
  const productionTasks = async () =>
    (JSON.parse(/^\[[^]*/m.exec(await type("laptop", "ps --json"))?.[0] ?? "") as ReplicaStatus[]).map(
      ({ service, mesos }) => `${service} ${mesos[0]?.framework}`,
    );
  const besideData = () =>
    type("laptop", "ssh master-1 -- sudo ls /var/lib/cdktf-mesos-volumes/shop/pr-1-shop-data");
  const writeProgram = (folder: string, policy: string) =>
    fs.writeFileSync(join(project, folder, "main.ts"), shopProgram(directory, policy));

  beforeAll(async () => {
    kept = await rehearseShop(directory);
    project = (await kept.shell("mkdir .runner; cp -P main.ts *.json node_modules .runner; pwd")).output;
    await query(
      "production",
      "INSERT INTO users SELECT n, n % 900, n || chr(64) || current_user FROM generate_series(1, 1000) n",
      'INSERT INTO orders SELECT seq, seq % 900, \\"Real Street\\" FROM seq_1_to_1000',
    );
    await type("laptop", "backup");
    await type("laptop", "exec web -- touch /avatars/face");
  }, 1_800_000);
  afterAll(async () => {
    await kept.end();
    remove();
  });

  it("refuses a branch that allows itself the data", async () => {
    writeProgram(".runner", POLICY.replace("if (environment.isProduction)", ""));

    expect(await type("runner", COPY, 1)).toMatch(/pr-1 may not get the data of production.* allows nobody/);
  });

  it("fails in the preview with migrations that fail only on real rows, while production serves", async () => {
    writeProgram(".", POLICY);
    writeProgram(".runner", "");
    expect(await type("laptop", DEPLOY)).toMatch(
      /copies of this stack's data +may go to staging, pr-\*, edge/,
    );
    fs.appendFileSync(join(directory, "runner/users.sql"), "ALTER TABLE users ADD UNIQUE (name);\n");
    fs.appendFileSync(join(directory, "runner/orders.sql"), "ALTER TABLE orders ADD UNIQUE (item);\n");
    await type("runner", `${DEPLOY} pr-1`);
    const [tasks, pages] = [await productionTasks(), new Set<string>()];

    const deploy = type("runner", COPY, 1);
    do pages.add(await page("production"));
    while (!(await Promise.race([deploy, sleep(1000)])));

    const output = await deploy;
    expect(output).toMatch(/REPLACE +pr-1-shop-data/);
    expect(output).toContain("could not create unique index");
    expect(output).toContain("Duplicate entry");
    expect(output).toMatch(/migration +pr-1-shop-migrate +\d+ s, failed/);
    expect([[...pages], await productionTasks(), await dataOf("production")]).toEqual([
      ["first"],
      tasks,
      REAL,
    ]);
  });

  it("runs a fix on the copy, which has been through production's jobs, and has the preview's passwords and files", async () => {
    for (const file of ["users.sql", "orders.sql"])
      fs.copyFileSync(join(directory, "laptop", file), join(directory, "runner", file));

    await type("runner", `${DEPLOY} pr-1`);

    expect(await dataOf("pr-1")).toEqual(CHANGED);
    expect(
      await type("runner", "exec --stack pr-1 web -- sh -c 'ls -A /settings; cat /settings/theme'"),
    ).toBe(".env.pr\ntheme\nof the runner");
  });

  it("keeps the old data if a job fails on a backup, or the command is killed in a job", async () => {
    await type("runner", "exec --stack pr-1 web -- touch /avatars/own");

    // The backup has no avatar to remove.
    const output = await type("runner", `${COPY} --backup latest`, 1);
    expect(output).toMatch(
      /the copy is deleted[^]*the job \(sh in pr-1-shop-web\) has failed[^]*No such file/,
    );
    expect(await besideData()).not.toContain("incoming");

    const killed = kept.startShell(line("runner", COPY), true);
    killed.stdout?.resume();
    const ended = once(killed, "exit");
    for await (const text of createInterface({ input: killed.stderr as Readable }))
      if (text.startsWith("job 2:")) break;
    process.kill(-(killed.pid as number), "SIGSTOP");
    // However long a job takes, production can deploy.
    await type("laptop", DEPLOY).finally(() => process.kill(-(killed.pid as number), "SIGKILL"));
    expect(await ended).toEqual([null, "SIGKILL"]);
    await type("runner", `${DEPLOY} pr-1`);

    expect(await dataOf("pr-1")).toEqual([CHANGED[0], CHANGED[1], "own"]);
    expect(await besideData()).not.toContain("incoming");
  });

  it("gives production no data of its own cluster", async () => {
    expect(await type("laptop", `${DEPLOY} --data-from pr-1`, 1)).toContain("--confirm-cluster");
    expect(await type("laptop", `${DEPLOY} --data-from pr-1 --confirm-cluster shop`, 1)).toContain(
      "only from another cluster",
    );
    await type("runner", "destroy --auto-approve pr-1");
  });

  it("fills an environment on another cluster, and runs its migrations", async () => {
    for (const file of [".env", "settings/.env"])
      fs.copyFileSync(join(directory, "laptop", file), join(directory, "runner", file));

    const output = await type("runner", `${DEPLOY} edge --data-from production`);

    expect(output).toMatch(/migration +shop-migrate +\d+ s$/m);
    expect([await dataOf("edge"), await dataOf("production")]).toEqual([CHANGED, REAL]);
  });
});
