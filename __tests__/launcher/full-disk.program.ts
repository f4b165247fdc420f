/** A master and a router on a real file system, which another process keeps full. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import type { ParamsOf, RequestName } from "../../machines/protocol/requests";
import type { TrafficRule } from "../../lib/contracts/traffic-rules";
import { Session } from "../../client/cluster/launcher/session";
import { gapRecorder } from "../../machines/agent/request-log/gaps";
import { search } from "../../machines/agent/request-log/system/search";
import { routerPaths } from "../../machines/agent/routes/paths";
import type { Router } from "../../machines/agent/routes/router";
import { SavedTables } from "../../machines/agent/routes/saved-tables";
import { nodeMachine } from "../../machines/agent/system/node-machine";
import { HANDLERS } from "../../machines/launcher/api/handlers";
import { ApiSession } from "../../machines/launcher/api/session";
import { readService } from "../../machines/launcher/model/declared";
import { readHistory } from "../../machines/launcher/releases/history-file";
import { withoutLauncher } from "../../machines/launcher/system/control-socket";
import { nodeHost, reserveOf } from "../../machines/launcher/system/node-host";
import { readRules } from "../../machines/launcher/traffic/rules-file";
import { pathsOf } from "../../machines/runtime/model/paths";
import type { Host } from "../../machines/runtime/system/ports";
import { Sandbox } from "../rootfs/sandbox";
import { definitionOf } from "./support/mesos-state";
import { TestHost } from "./support/test-host";

const MOUNT = "mount -t tmpfs -o size=4m,nr_inodes=400 tmpfs disk";

/** Takes all blocks, and with an argument all inodes. It reports that once, and then takes whatever becomes free. */
const FILL = `$| = 1; open my $big, ">>", "hog/big" or die;
  for (my ($number, $has_told) = 0; ; select undef, undef, undef, 0.001) {
    1 while syswrite $big, "x" x 1024;
    $number++ while @ARGV && open my $empty, ">", "hog/$number";
    print 1 if !$has_told++;
  }`;

const maintenance = (time: number): TrafficRule => ({ kind: "maintenance", target: "web", time });

(process.getuid?.() === 0 ? describe : describe.skip).each(["block", "inode"])(
  "without a free %s",
  (kind) => {
    let [folder, disk] = [undefined as unknown as Sandbox, ""];
    let holder: ChildProcess;
    let hog: ChildProcess | undefined;

    beforeEach(async () => {
      folder = new Sandbox();
      const line = `mkdir disk; ${MOUNT}; mkdir disk/hog; mkdir disk/run; mount -t tmpfs tmpfs disk/run; echo; read -r _`;
      const child = (holder = spawn("unshare", ["--mount", "sh", "-ec", line], { cwd: folder.directory }));
      await once(child.stdout, "data");
      disk = `/proc/${child.pid}/cwd/disk`;
    });

    afterEach(async () => {
      await makeRoom();
      holder.kill();
      await once(holder, "exit");
      folder.remove();
    });

    async function fill(): Promise<void> {
      const child = (hog = spawn("perl", ["-e", FILL, ...(kind === "inode" ? [kind] : [])], { cwd: disk }));
      await once(child.stdout, "data");
    }

    async function makeRoom(): Promise<void> {
      if (hog?.kill()) await once(hog, "exit");
      hog = undefined;
      spawnSync("find", ["hog", "-type", "f", "-delete"], { cwd: disk });
    }

    /** A master with a router and three replicas of `web`, which has recorded a change. Only its files and its clock are real. */
    async function master() {
      const [model, paths] = [new TestHost(), pathsOf(`${disk}/launcher`, disk)];
      for (const number of [1, 2, 3]) model.install(definitionOf(`web-${number}-20260101000000`));
      const texts = [...model.files.texts].map(([path, text]) => [
        path.replace(model.paths.root, paths.root),
        text,
      ]);
      const own = [`${paths.router}/lib/router.sh`, `${paths.routerSettings}/secret`].map((path) => [
        path,
        "1",
      ]);
      for (const [path = "", text = ""] of [...texts, ...own, [paths.facts, 'NODE_ADDRESS="127.0.0.1"']]) {
        fs.mkdirSync(path.replace(/\/[^/]*$/, ""), { recursive: true });
        fs.writeFileSync(path, text);
      }
      model.mesos.read = async () => JSON.stringify({ flags: { webui_dir: paths.root } });
      const { files, clock } = await nodeHost(paths, model.log);
      const host: Host = { ...(model as Host), files, clock, paths };
      const session = new Session("master", (_, to) => {
        const write = (text: string) => queueMicrotask(() => text.split("\n").forEach(to.line));
        const api = new ApiSession(host, withoutLauncher(host), HANDLERS, { write });
        return {
          write: (text) => text.split("\n").forEach((one) => api.receive(one)),
          close: () => undefined,
        };
      });
      const ask = <Name extends RequestName>(name: Name, params: ParamsOf<Name>) =>
        session.request(name, params);
      const record = (id: string) => ask("record-change", { by: { id }, action: "stop", names: ["web"] });
      await record("first");
      return { host, ask, record };
    }

    it("a master stops, scales down, turns maintenance on and records that", async () => {
      const { host, ask, record } = await master();
      await fill();

      await ask("scale", { numbers: { web: 1 }, time: 1_900_000_000, by: { id: "scale" } });
      await ask("add-traffic-rules", { rules: [maintenance(host.clock.now())] });
      await record("stop");
      await ask("stop", { name: "web" });

      expect(readService(host, "web")).toMatchObject({ isStopped: true, scale: { replicas: 1 } });
      expect(readRules(host)).toMatchObject([{ kind: "maintenance" }]);
      expect(readHistory(host).releases.map(({ id }) => id)).toEqual(["first", "scale", "stop"]);
    });

    it("other changes name the cause and the fix, and the reserve is refilled once there is room", async () => {
      const { host, ask, record } = await master();
      const spares = () => host.files.list(reserveOf(host.paths).folder).length;
      const all = spares();
      await fill();

      await expect(ask("scale", { numbers: { web: 4 }, time: 1_900_000_000 })).rejects.toThrow(
        /^ENOSPC.*\nA disk is full.*stop SERVICE/,
      );
      await ask("stop", { name: "web" });
      expect(spares()).toBeLessThan(all);

      await makeRoom();
      await record("later");
      expect(spares()).toBe(all);
    });

    it("a router saves maintenance for its next boot, and the gap in its log", async () => {
      const [machine, paths] = [nodeMachine(disk), routerPaths(disk)];
      const tables = () => new SavedTables({ ...machine, paths } as Router);
      const log = `${paths.lasting}/requests`;
      machine.files.makeFolder(log, 0o700);
      tables().saveRules([]);
      await fill();

      // A file that is replaced becomes a spare, but on tmpfs that takes an inode.
      const last = kind === "block" ? 100 : 5;
      for (let time = 1; time <= last; time++) tables().saveRules([maintenance(time)]);
      gapRecorder(machine.files, machine.clock, log, 1)();

      expect(tables().readRules()).toEqual([maintenance(last)]);
      expect(search(log, {}).gaps).toHaveLength(1);
    });
  },
);
