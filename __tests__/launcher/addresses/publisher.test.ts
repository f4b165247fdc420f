import { assignmentsFile, servedFile } from "../../../machines/launcher/addresses/address-book";
import { derivedAddress } from "../../../machines/launcher/addresses/assignments";
import { AddressPublisher } from "../../../machines/launcher/addresses/publisher";
import type { Controller } from "../../../machines/launcher/daemon/controller";
import { amendmentFile } from "../../../machines/launcher/model/amendment";
import { noteRemoval } from "../../../machines/launcher/model/removals";
import { changeMarks } from "../../../machines/launcher/routes/marks";
import type { ServiceAddress } from "../../../machines/runtime/feed/network-tables";
import type { Rows } from "../../../machines/runtime/feed/table";
import type { FrameworkJson, MasterState } from "../../../machines/runtime/model/mesos-json";
import type { Task } from "../../../machines/runtime/model/view";
import { agentJson, frameworkJson, masterState, taskJson, type TaskOptions } from "../support/mesos-state";
import { ScriptedLauncher } from "../support/scripted-launcher";

const address = derivedAddress("app");
const [ONE, TWO] = ["10.32.0.1", "10.32.0.2"];

const replica = (number: number, options: TaskOptions = {}): FrameworkJson =>
  frameworkJson(
    `F-${number}`,
    taskJson(`app-${number}-20260101000000`, { address: `10.32.0.${number}`, ...options }),
  );

/** A launcher that is its own `TopicWriter`. */
class Master extends ScriptedLauncher {
  public isWanted = true;
  public leaving = new Set<string>();
  public rows?: Rows<unknown>;
  public served: string[] = [];
  public controller: Controller = new AddressPublisher(this, this);
  public set = (_: string, rows?: Rows<unknown>): void => void (this.rows = rows);
  public setServed = (frameworks: ReadonlySet<string>): void => void (this.served = [...frameworks]);

  constructor() {
    super();
    this.host.files.makeFolder(this.host.paths.run, 0o755);
  }

  public amend(text = '{"address":{"graceSec":10}}'): this {
    this.host.files.put(amendmentFile(this.host, "app"), text);
    this.controller.reload?.("*");
    return this;
  }

  public step(): ServiceAddress | undefined {
    this.controller.reconcile();
    return this.rows?.get("app") as ServiceAddress | undefined;
  }

  public async see(frameworks: FrameworkJson[] = [], more?: Partial<MasterState>) {
    this.host.state = masterState(frameworks, more);
    await this.refresh();
    this.step();
    await this.host.clock.pass(0.01);
    return this.step();
  }
}

let master: Master;
beforeEach(() => void (master = new Master().amend()));

describe("the targets", () => {
  const NEW = { since: new Master().host.clock.now() };

  it.each<[string, TaskOptions, TaskOptions, string[]]>([
    ["are all healthy replicas", {}, { ...NEW, healthy: true }, [ONE, TWO]],
    ["leave out an unhealthy one", { healthy: true }, { healthy: false }, [ONE]],
    ["are those that run, if none is healthy", { healthy: false }, { state: "TASK_STARTING" }, [ONE]],
    ["leave out a new one without a check", {}, NEW, [ONE]],
    ["prefer that to an unhealthy one", { healthy: false }, NEW, [TWO]],
    [
      "have only the successor once its check has passed",
      { ...NEW, healthy: true, id: "app-2-20260202000000" },
      {},
      [ONE],
    ],
    ["may be none", { state: "TASK_UNREACHABLE" }, { address: "} drop" }, []],
  ])("%s", async (_, first, second, targets) => {
    expect(await master.see([replica(1, first), replica(2, second)])).toMatchObject({ address, targets });
    expect(master.served).toEqual(targets.map((one) => `F-${one.slice(-1)}`));
  });

  it("have a task without a check once it is steady", async () => {
    await master.see([replica(1), replica(2, NEW)]);
    await master.host.clock.pass(master.host.periods.STABLE_SEC);

    expect(master.step()?.targets).toEqual([ONE, TWO]);
  });

  it("leave out the tasks that are about to end", async () => {
    master.leaving.add("F-1");
    changeMarks(master.host, ["F-2"]);

    expect(await master.see([replica(1), replica(2)])).toEqual({
      address,
      targets: [],
      draining: [ONE, TWO],
    });
  });

  it("lose a task that has crashed before the view does", async () => {
    await master.see([replica(1), replica(2)]);

    master.controller.update?.({ ...(master.view.tasks[0] as Task), state: "TASK_FAILED" });

    expect([master.step(), await master.see([replica(2)])]).toEqual(
      Array(2).fill({ address, targets: [TWO] }),
    );
  });

  it("lose tasks that are stopped, whose connections get the grace period", async () => {
    await master.see([replica(1), replica(2)]);

    master.controller.ending?.(master.view.tasks[0] as Task, "");

    expect(master.step()).toEqual({ address, targets: [TWO], stopping: [ONE] });
    await master.see();
    await master.host.clock.pass(11);
    expect(master.step()).toEqual({ address, targets: [], stopping: [ONE, TWO] });
    await master.host.clock.pass(2);
    expect(master.step()).toEqual({ address, targets: [] });
  });

  it("stay while a new leader lacks their agent, or are unknown to a new process", async () => {
    const elected = { id: "N", elected_time: NEW.since, recovered_slaves: [agentJson(2)] };
    await master.see([replica(1), replica(2, { slave_id: "A-2" })], { slaves: [agentJson(1), agentJson(2)] });
    const fresh = new Master().amend();

    await fresh.see([replica(1)], elected);
    expect(fresh.rows).toBeUndefined();
    expect((await master.see([], { leader: undefined }))?.targets).toEqual([ONE, TWO]);
    expect((await master.see([replica(1)], elected))?.targets).toEqual([ONE, TWO]);
    await master.host.clock.pass(master.host.periods.SETTLE_SEC);
    expect(await master.see([replica(1)], elected)).toEqual({ address, targets: [ONE] });
  });
});

describe("the address", () => {
  const copyFrom =
    ({ host }: Master) =>
    async () =>
      host.files.read(servedFile(host.paths));

  it("is missing on a cluster without any, and so are the files", async () => {
    await master.amend("{}").see([replica(1)]);

    expect([master.rows?.size, master.host.files.exists(assignmentsFile(master.host.paths))]).toEqual([
      0,
      false,
    ]);
  });

  it("stays after a collision, when the other service has gone and the process restarts", async () => {
    master.host.mesos.read = async () => `other ${address} 1\n`;
    await master.see();
    noteRemoval(master.host, "other", []);
    master.controller = new AddressPublisher(master, master);

    await master.amend().see();

    expect([...(master.rows ?? [])]).toEqual([["app", { address: derivedAddress("app", 1), targets: [] }]]);
  });

  it("is copied by a standby, which chooses none", async () => {
    const standby = Object.assign(new Master().amend(), { isWanted: false });
    standby.host.mesos.read = copyFrom(master);
    await standby.see();
    expect(await copyFrom(standby)()).toBeUndefined();

    await master.see();
    await standby.host.clock.pass(3);
    await standby.see();

    expect(await copyFrom(standby)()).toContain(`app ${address} `);
  });

  it("keeps its targets under a replaced master that lacks the amendment", async () => {
    await master.see();
    const replaced = new Master();
    replaced.host.mesos.read = copyFrom(master);

    replaced.step();

    expect(replaced.rows).toBeUndefined();
    expect(await replaced.see([replica(1)])).toEqual({ address, targets: [ONE] });
  });

  it("outlasts a damaged amendment, and goes when the service opts out", async () => {
    await master.see();

    expect(master.amend('{"addr').step()?.address).toBe(address);
    expect(master.amend("{}").step()).toBeUndefined();
  });
});
