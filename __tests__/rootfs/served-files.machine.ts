import { existsSync, readdirSync, statSync } from "node:fs";
import { ScriptedMachine } from "../../development/bench/scripted-machine";
import { assetAnswer } from "../../tools/simulated-mesos/http/assets";
import { eventually, Sandbox } from "./sandbox";

const PUBLIC = "run/mesos-routes/public";

describe("the files that a Mesos master serves", () => {
  let box: Sandbox;
  let master: ScriptedMachine;

  beforeEach(() => {
    box = new Sandbox();
    box.command("curl", "exit 7");
    master = new ScriptedMachine(box.directory, ["192.0.2.1", "192.0.2.2", "192.0.2.3"]);
  });
  afterEach(() => box.remove());

  it("cost the simulated Mesos a file descriptor for each request, as they do the real one, only if they are empty", () => {
    const leaked = (text: string) => {
      const [file, before] = [box.write("served", text), readdirSync("/proc/self/fd").length];
      for (let count = 0; count < 5; count++) assetAnswer("/assets/served", () => file);
      return readdirSync("/proc/self/fd").length - before;
    };

    expect([leaked(""), leaked("\n")]).toEqual([5, 0]);
  });

  it.each(["none", "an empty one"])(
    "are not empty once routes are published, if an earlier release left %s",
    async (left) => {
      if (left !== "none") box.write(`${PUBLIC}/leaving`, "");

      box.start(box.path("opt/cdktf-mesos/launcher/bin/publish-routes"), []);
      await eventually(() => existsSync(box.path("run/mesos-routes/leads")));

      const sizes = readdirSync(box.path(PUBLIC)).map((name) => [
        name,
        statSync(box.path(PUBLIC, name)).size > 0,
      ]);
      expect(Object.fromEntries(sizes)).toEqual({ leaving: true, routes: true });
    },
  );

  it("have a line for the metrics of jobs while there is no job", async () => {
    const commands =
      'launcher_load runs job-metrics; mkdir -p "$RUNS"; : >"$METRICS_FILE"; metrics_write; cat "$METRICS_FILE"';

    expect(await master.run(commands)).toBe("\n");
  });
});
