import { join } from "node:path";
import { within } from "../../../simulation/lab/within";
import type { KeptProject } from "../../simulation/kept-project";

/**
 * Deploys the tasks of `tasks.ts` into a kept rehearsal of the template, which was given `boxImage`, and looks at them as a user does.
 *
 * @param edit changes the project's program
 */
export function describeContainers(
  kept: () => KeptProject,
  edit: (text: string, replacement: string) => Promise<void>,
): void {
  const command = async (line: string) =>
    (await kept().shell(`node_modules/.bin/cdktf-mesos ${line}`)).output;
  const exec = (task: string, script: string) => command(`exec ${task} -- /bin/sh -c '${script}'`);

  describe("with ordinary containers", () => {
    it("deploys them, and all become healthy", async () => {
      const tasks = JSON.stringify(join(__dirname, "tasks.ts"));
      await edit("app.synth();", `require(${tasks}).addContainers(cluster, password);\napp.synth();`);

      const { code, output } = await kept().shell("npx cdktf-mesos deploy --auto-approve");

      expect({ code, output }).toMatchObject({ code: 0 });
    });

    it.each([
      ["box", "app", "123"],
      // Node raises its soft limit
      ["unknown", "www-data", "456"],
    ])("gives %s its user, files, mounts, limits and working directory", async (task, user, soft) => {
      const script = `PATH=/bin
        id -un; pwd; ulimit -Sn; ulimit -Hn
        cat /usr/share/nginx/html/greeting
        [ "$(cat /run/secrets/password)" = "\${PASSWORD:?}" ] && echo the secret
        stat -f -c "%T %b" /scratch
        touch /scratch/new /tmp/new /usr/share/nginx/html/greeting 2>&1 | grep -c Read-only`;

      // SSH keeps no order between stdout and stderr, so the errors are printed last.
      const { output } = await kept().shell(
        `{ errors=$(node_modules/.bin/cdktf-mesos exec ${task} -- /bin/sh -c '${script}' 2>&1 >&3); } 3>&1
        printf %s "$errors"`,
      );

      expect(output.split("\n")).toEqual([
        ...[user, "/usr/src/app", soft, "456"],
        ...["hello", "the secret", "tmpfs 2048", "2"],
        ...(task === "unknown" ? [expect.stringContaining("this image is simulated")] : []),
      ]);
    });

    it("checks their health as the image's user, with its variables", async () => {
      expect(await exec("box", "cat /scratch/checked")).toBe("app blue");
      expect(await exec("peer", "grep Uid /scratch/checked")).toBe("Uid:\t82\t82\t82\t82");
    });

    it("keeps all that they write to /dev/stdout", async () => {
      expect(await command("logs box")).toMatch(/first line\n.*second line\n.*third line/);
    });

    it("runs a command in a new container of a service, and leaves no task behind", async () => {
      const run = `echo typed | node_modules/.bin/cdktf-mesos run box -- /bin/sh -c 'cat; id -un; exit 7'`;

      expect(await kept().shell(run)).toMatchObject({
        code: 7,
        output: expect.stringMatching(/^typed\napp$/m),
      });
      expect(await command("ssh master-1 -- pgrep --count --full cdktf-mesos-[o]nce")).toBe("0");
    });

    it("measures what each uses", async () => {
      expect(await command("status --usage")).toMatch(/^box-1 +\S+ of [\d.]+ +\S+ of \d+/m);
    });

    it("lets them reach each other by short names, and 'args' replace the image's command", async () => {
      expect(await exec("peer", "wget -qO- http://db:8080; wget -qO- http://cache:8080")).toMatch(
        /^of the task\nThis is the task unknown-/,
      );
    });

    it("forwards a published port", async () => {
      const address = await within(20, "the published port", () =>
        kept().printed(/^Published port tcp 7070 of box: (\S+)$/m),
      );

      expect(await (await fetch(`http://${address}`)).text()).toBe("of the task\n");
    });

    it("keeps the VOLUME of an image in a Compose file, for each replica", async () => {
      const replicas = ["kept-web-1", "kept-web-2"];
      for (const name of replicas) await exec(name, `echo ${name} >>/shared/rows`);
      await command("restart kept-web");

      for (const name of replicas)
        expect(await exec(name, "cat /shared/rows /shared/*.signal")).toBe(`${name}\nQUIT`);
      expect(await command("logs box")).not.toContain("is not kept");
    });

    it("stops each by its signal, which they note in their shared volume", async () => {
      await command("restart box");
      await command("restart peer");

      expect(await exec("peer", "cat /shared/box.signal /shared/peer.signal")).toBe("QUIT\nUSR1");
    });
  });
}
