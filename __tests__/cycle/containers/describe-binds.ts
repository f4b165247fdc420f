import type { KeptProject } from "../../simulation/kept-project";
import { BOX } from "./tasks";

const COMPOSE = `x-box: &box { image: "${BOX}", command: sleep 9999, restart: always, stop_signal: SIGKILL }
services:
  web:
    <<: *box
    volumes: [./content:/var, /var/log, ./state.json:/state.json, ./empty:/shared]
  worker:
    <<: *box
    user: "1234"
    tmpfs: /app
    volumes: [./content:/content, ./state.json:/app/state.json:ro]
  unknown:
    image: unknown:1
    restart: always
    volumes: [./content:/usr/share/nginx/html, /usr/share/nginx/html/cache, ./state.json:/etc/app/state.json]`;

/**
 * Deploys a Compose file with binds into a kept rehearsal of the template, which was given `boxImage`.
 *
 * @param edit changes the project's program
 */
export function describeBinds(
  kept: () => KeptProject,
  edit: (text: string, replacement: string) => Promise<void>,
): void {
  const deploy = (before: string) =>
    kept().shell(`${before}\nCDKTF_MESOS_IMAGE_LOOKUP=off npx cdktf-mesos deploy --auto-approve`);
  const inside = async (service: string, script: string) =>
    (await kept().shell(`npx cdktf-mesos exec binds-${service} -- /bin/sh -ec '${script}'`)).output;

  describe("with the binds of a Compose file", () => {
    it("lets two users write to folders and single files", async () => {
      await edit(
        "app.synth();",
        'new (require("cdktf-mesos").ComposeApplication)(stack, "Binds", { cluster, files: [__dirname + "/binds"] });\napp.synth();',
      );

      const run = await deploy(
        `mkdir -p binds/content; echo '${COMPOSE}' >binds/compose.yaml; echo one | tee binds/content/code >binds/state.json`,
      );

      expect(run).toEqual(expect.objectContaining({ code: 0 }));
      expect(await inside("web", "id -u | tee /var/new /shared/new /state.json; ls /var/log")).toBe(
        "82\nbox.log",
      );
      expect(await inside("worker", "id -u >>/content/new; cat /content/code /app/state.json")).toBe(
        "one\n82",
      );
    });

    it("uploads new code, and keeps the files that tasks have written", async () => {
      expect(await deploy("echo two >binds/content/code")).toEqual(expect.objectContaining({ code: 0 }));

      expect(await inside("web", ": >>/var/code; cat /var/code /var/new /shared/new /state.json")).toBe(
        "two\n82\n1234\n82\n82",
      );
      expect(await inside("worker", ": >>/content/code; echo written")).toBe("written");
    });
  });
}
