import { join } from "node:path";
import type { KeptProject } from "../../simulation/kept-project";

/**
 * Deploys `addSite` into a kept rehearsal of the template, which was given `boxImage`, and changes its files as a user does.
 *
 * @param edit changes the project's program
 */
export function describeUploads(
  kept: () => KeptProject,
  edit: (text: string, replacement: string) => Promise<void>,
): void {
  const shell = (script: string) =>
    kept().shell(`PATH=$PWD/node_modules/.bin:$PATH RESTIC_PASSWORD=test; export RESTIC_PASSWORD\n${script}`);
  const deploy = (before: string) => shell(`${before}\ncdktf-mesos deploy --auto-approve`);
  const inSite = async (script: string) =>
    (await shell(`cdktf-mesos exec site -- /bin/sh -c 'cd /site; ${script}'`)).output;

  describe("with uploaded files", () => {
    it("starts a job and a service from them", async () => {
      await edit(
        "app.synth();",
        `require(${JSON.stringify(join(__dirname, "tasks.ts"))}).addSite(cluster);\napp.synth();`,
      );

      const run = await deploy(`mkdir site; echo one | tee site/code >site/settings; echo true >site/prepare
        echo 'grep -qx "$(cat /site/code)" /site/refused || exec sleep 9999' >site/start`);

      expect(run).toEqual(
        expect.objectContaining({
          code: 0,
          output: expect.stringMatching(/Files +upload +\.\/site +4 files/),
        }),
      );
      expect(await inSite("echo task >settings; cat code")).toBe("one");
      expect(await shell("cdktf-mesos backup site --to $PWD/backups")).toMatchObject({ code: 0 });
    });

    it("goes back to the previous files with a failed update", async () => {
      await inSite("echo two >refused");

      const { code, output } = await deploy("echo two | tee site/code >site/settings");

      expect(output).toMatch(/Conflict +"\.\/site\/settings" was changed both here and by a task/);
      expect(output).toContain("the previous version runs");
      expect(code).toBe(1);
      expect(await inSite("rm refused; cat code settings")).toBe("one\ntask");
    });

    it("uploads them again in the next deploy", async () => {
      const { code, output } = await deploy("");

      expect(output).toMatch(/Files +upload +\.\/site +1 changed file/);
      expect(code).toBe(0);
      expect(await inSite("cat code settings")).toBe("two\ntask");
    });

    it("settles the conflict on request", async () => {
      expect((await shell("cdktf-mesos upload --overwrite site/settings")).output).toContain(
        "1 changed file",
      );
      expect(await inSite("cat settings")).toBe("two");
    });

    it("copies a file into the volume, and back out of the container", async () => {
      const { output } = await shell(`echo copied >note; cdktf-mesos cp -q note site:/site &&
        cdktf-mesos cp -q site:/site/note - | tar -xO`);

      expect(output).toBe("copied");
    });

    it("restores the data of a backup, with the code of the last deploy", async () => {
      expect((await shell("cdktf-mesos restore site --from $PWD/backups")).output).toContain(
        "site is restored",
      );
      expect(await inSite("cat code settings")).toBe("two\ntask");
    });
  });
}
