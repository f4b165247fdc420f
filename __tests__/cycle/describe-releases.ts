import { join } from "node:path";

import type { LiveTask, Release } from "../../lib/contracts/release-format";

/** The clones are inside the project, because a rehearsal keeps all states there. */
const as = (name: string): string =>
  `cd .releases/${name} && export CDKTF_MESOS_PERSON=${name}@example.com GIT_AUTHOR_NAME=${name} GIT_COMMITTER_NAME=${name} EMAIL=${name}@example.com`;

const GITIGNORE = join(__dirname, "../../cli/new-project/template/common/gitignore");

const DEPLOY = "npx cdktf-mesos deploy --auto-approve";

/** A faster equivalent of `cdktf deploy`. */
const PLAIN = `(npx cdktf-mesos synth && cd cdktf.out/stacks/one && terraform init && terraform apply -auto-approve -no-color)`;

const setColor = (color: string): string =>
  `sed -i -E 's/cpus: 0.1,( environment: [^}]*},)?/cpus: 0.1, environment: { COLOR: "${color}" },/' main.ts && git commit -qam ${color}`;

/**
 * Tests the releases of two real git clones, of a project with a task `web`. The project's own folder has the state again afterwards.
 *
 * @param run runs commands that must succeed, and returns their output
 */
export function describeReleases(run: (...commands: string[]) => Promise<string>): void {
  const json = async <Value>(command: string) =>
    JSON.parse((await run(`npx cdktf-mesos ${command} --json 2>/dev/null`)).replace(/^[^[]*/, "")) as Value;
  const head = (name: string) => run(as(name), "git rev-parse --short=7 HEAD");
  const lastRelease = async () => (await json<Release[]>("releases")).at(-1);

  describe("two git clones", () => {
    let red: Release | undefined;
    beforeAll(() =>
      run(
        "mkdir -p .releases/first",
        "cp -P main.ts *.json node_modules .releases/first",
        `(${as("first")} && git init -q && cp ${GITIGNORE} .gitignore && git add . && git commit -qm start)`,
      ),
    );
    afterAll(() => run("rm -r .releases", DEPLOY));

    it("record who has deployed which commit, and name it in the plan, ps and status", async () => {
      const output = await run(as("first"), setColor("red"), "git clone -q . ../second", DEPLOY);
      const commit = await head("first");
      red = await lastRelease();

      expect(output).toContain(`Commit    ${commit} (red)`);
      expect(red).toMatchObject({
        action: "deploy",
        person: "first@example.com",
        commit: { isDirty: false },
        tasks: [{ name: "web" }],
      });
      expect(await run("npx cdktf-mesos ps")).toMatch(new RegExp(`^web-1 .* ${commit}$`, "m"));
      expect(await run("npx cdktf-mesos status")).toContain(
        `commit ${commit} (red), deployed by first@example.com`,
      );
    });

    it("have no change for a new commit alone", async () => {
      const stack = "sha256sum cdktf.out/stacks/one/cdk.tf.json";
      const output = await run(
        as("first"),
        stack,
        "git commit -q --allow-empty -m nothing",
        "npx cdktf-mesos diff",
        stack,
      );

      expect(new Set(output.match(/^\w{64}/gm)).size).toBe(1);
    });

    it("record a plain apply as one release, with its untracked file", async () => {
      const output = await run(
        as("first"),
        setColor("blue"),
        "touch notes",
        "! npx cdktf-mesos diff",
        PLAIN,
        "npx cdktf-mesos status",
      );

      expect(output).toMatch(/restart +web +environment\.COLOR/);
      expect((await json<Release[]>("releases")).slice(-2)).toMatchObject([
        red,
        { commit: { subject: "blue", isDirty: true }, tasks: [{ name: "web" }] },
      ]);
    });

    it("refuse the one that is behind and has not fetched, before it changes the cluster or the state", async () => {
      const before = await lastRelease();

      for (const deploy of [DEPLOY, PLAIN])
        expect((await run(as("second"), `! ${deploy}`)).replace(/\s+/g, " ")).toMatch(
          /is older than the live one, \w+-dirty \(blue/,
        );
      expect(await lastRelease()).toEqual(before);
      expect(await run(as("first"), "npx cdktf-mesos diff")).toContain("no changes");
    });

    it("let it go back on request, and still know what ran before", async () => {
      await run(as("second"), `${DEPLOY} web --allow-older`, "npx cdktf-mesos restart web");
      const all = await json<Release[]>("releases");
      const servedAt = all.at(-3)?.tasks[0]?.servedAt ?? 0;
      const time = new Date(Math.ceil(servedAt) * 1000).toISOString().replace(/\.\d+/, "");

      expect(all.slice(-2)).toMatchObject(
        ["deploy", "restart"].map((action) => ({ action, person: "second@example.com" })),
      );
      expect(await json<LiveTask[]>(`releases --at ${time}`)).toMatchObject([
        { name: "web", person: "first@example.com", commit: { subject: "blue" } },
      ]);
      const events = await run(`npx cdktf-mesos events --until ${time}`);
      expect(events).toContain(
        `web was deployed from commit ${await head("first")}-dirty by first@example.com`,
      );
      expect(events).not.toContain("second@");
    });
  });
}
