import { setTimeout as sleep } from "node:timers/promises";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import { PAGE_TASK, STANDBY_TASK } from "../../../lib/contracts/monitoring-names";
import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { SimulatedProject } from "../../../simulation/project/simulated-project";
import { plural } from "../../../lib/contracts/plural";
import { declareOnly } from "../../../development/package/declare-services";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import type { ClusterDefinition, RunOptions } from "../harness";
import { query } from "../hosts/monitoring-page";
import { LabCluster, mustSucceed } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { Inbox } from "./messages";
import { MONITORING_LAB } from "./monitoring-lab";

/** A service and its database, which has a volume on the first agent, like Prometheus. */
export const [SERVICE, DATABASE] = ["carts", "carts-db"];

const [MAIL_PORT, WEB_PORT] = [2525, 2580];

/** The channels of the inbox. */
const CHANNELS = ["mail", "/webhook"];

/** How soon a message must arrive, in seconds. */
const MESSAGE_SEC = 240;

/** How long a repair may take until it is reported: a boot, the two minutes that an alert goes on, and the next message. */
const RESOLVED_SEC = 480;

/** How long the message about the end of an alert may follow it, in seconds: Alertmanager sends once a minute. */
const LAST_MESSAGE_SEC = 90;

/** How long an incident lasts, in seconds: alerts for its consequences would wait 5 minutes at most. */
const INCIDENT_SEC = 360;

/** A shop with alerts on one master on AWS. An incident takes ten minutes, so the drills are divided between two such clusters. */
export const ALERTED_SHOP: Omit<ClusterDefinition<LabPlace, AlertedShop>, "name" | "agents"> = {
  masters: 1,
  machines: MONITORING_LAB,
  start,
  deploy: {
    title: "the first deploy sends no message, and the heartbeat arrives",
    play: async (shop) => {
      await shop.unnoticed(() => shop.deploy());
      await shop.heartbeat();
    },
  },
  recover: (shop) => shop.recover(),
  destroy: {
    title: "the cluster is destroyed",
    play: (shop) => shop.cdktf("destroy", ...BOTH_STACKS, SKIP_SYNTH),
  },
};

async function start({ lab, startProject }: LabPlace, { agents, print }: RunOptions): Promise<AlertedShop> {
  // It ends with the lab.
  const inbox = await Inbox.open(
    (argv) => lab.network.start(argv, { stdio: ["ignore", "pipe", "inherit"] }),
    [WEB_ADDRESS, MAIL_PORT, WEB_PORT],
  );
  const mail = {
    to: ["me@example.com"],
    sender: "shop@example.com",
    server: WEB_ADDRESS,
    port: MAIL_PORT,
    requireTls: false,
  };
  const alerts = { mail, webhook: true, heartbeat: true };
  const project = await startProject({ context: { agentCount: agents, alerts } });
  declareOnly(project.project, [SERVICE, DATABASE]);
  return new AlertedShop(project, inbox, print);
}

/** The app in a lab, and the messages that it sends. */
export class AlertedShop {
  public readonly cluster: LabCluster;
  private readonly env: Record<string, string>;

  constructor(
    public readonly project: SimulatedProject<Lab>,
    private readonly inbox: Inbox,
    private readonly print: (line: string) => void,
  ) {
    this.cluster = new LabCluster(project.account);
    this.env = {
      TF_VAR_alerts_webhook_url: `${inbox.url}/webhook`,
      TF_VAR_alerts_heartbeat_url: `${inbox.url}/heartbeat`,
    };
  }

  public cdktf(...args: string[]): Promise<string> {
    return cdktf(this.project, args, this.env);
  }

  public command(...args: string[]): Promise<string> {
    return sockShop(this.project, args, { env: this.env });
  }

  public async deploy(): Promise<void> {
    await this.cdktf("deploy", ...BOTH_STACKS);
    await within(MESSAGE_SEC, "all replicas", () => this.command("status"));
    await this.cluster.remember();
  }

  /** The agents that run the replicas of a task. */
  public async agentsOf(task: string): Promise<LabMachine[]> {
    return (await this.cluster.tasks()).filter(({ name }) => name === task).map(({ machine }) => machine);
  }

  /** Waits for the next heartbeat. */
  public async heartbeat(): Promise<void> {
    const before = this.inbox.textsTo("/heartbeat").length;
    await within(MESSAGE_SEC, "the heartbeat", () => {
      if (this.inbox.textsTo("/heartbeat").length === before) throw new Error("none has arrived");
    });
  }

  /** @throws Error with the messages, if an action causes any */
  public async unnoticed(act: () => Promise<unknown>): Promise<void> {
    await act();
    await this.untilCalm();
    this.expect([]);
  }

  /**
   * Breaks something and repairs it.
   *
   * @param summary what the messages must say
   * @throws Error with the messages, unless each channel gets one in time, and one that it is over
   */
  public async incident(
    summary: string,
    harm: () => Promise<unknown>,
    repair: () => Promise<unknown>,
  ): Promise<void> {
    this.expect([]);
    const began = Date.now();
    await harm();
    await within(MESSAGE_SEC - secondsSince(began), "the message", () => this.expect([false], summary));
    this.print(`"${summary}" arrived after ${secondsSince(began)} s`);
    await this.heartbeat();
    await sleep(Math.max(0, INCIDENT_SEC - secondsSince(began)) * 1000);
    this.expect([false], summary);
    const repaired = Date.now();
    await repair();
    await within(RESOLVED_SEC, "the message that it is over", () => this.expect([false, true], summary));
    this.print(`its end arrived ${secondsSince(repaired)} s after the repair began`);
    await this.cluster.untilHealthy();
    await this.untilCalm();
    this.expect([false, true], summary);
    // The next drill counts any message that comes later.
    this.inbox.messages.length = 0;
  }

  /** An incident in which a machine loses its power. */
  public lose(machine: LabMachine, summary = `Agent ${machine.address} does not answer`): Promise<void> {
    return this.incident(
      summary,
      () => machine.pullPlug(),
      () => machine.switchOn(),
    );
  }

  /** Ends the incident of a failed drill, and drops its messages. */
  public async recover(): Promise<void> {
    await within(MESSAGE_SEC, "the database", () => this.command("start", DATABASE));
    await this.cluster.untilHealthy();
    await this.untilCalm();
    await sleep(LAST_MESSAGE_SEC * 1000);
    this.inbox.messages.length = 0;
  }

  /** Waits until each Prometheus finds all agents, and has no alert that fires or is about to. */
  private untilCalm(): Promise<void> {
    const { agents } = this.cluster;
    const isCalm = `count(agent:present) == ${agents.length} unless on () ALERTS{severity!='none'}`;
    return within(RESOLVED_SEC, "the end of all alerts", async () => {
      const agent = agents[0] as LabMachine;
      for (const task of [PAGE_TASK, STANDBY_TASK]) {
        const found = await mustSucceed(agent, "getent", "hosts", `${task}.${TASK_DOMAIN}`);
        for (const address of found.match(/^\S+/gm) ?? []) {
          if ((await query(agent, isCalm, address)).length === 0)
            throw new Error(`${task} at ${address} has alerts, or misses agents`);
        }
      }
    });
  }

  /** @param resolved for each message that must be there, whether it says that the incident is over */
  private expect(resolved: readonly boolean[], summary = ""): void {
    for (const channel of CHANNELS) {
      const texts = this.inbox.textsTo(channel);
      const isRight = (text: string, index: number) =>
        text.includes(summary) && text.includes("resolved") === resolved[index];
      if (texts.length === resolved.length && texts.every(isRight)) continue;
      throw new Error(
        `${channel} must have ${plural(resolved.length, "message")} with "${summary}", got ${JSON.stringify(texts)}`,
      );
    }
  }
}

function secondsSince(time: number): number {
  return Math.round((Date.now() - time) / 1000);
}
