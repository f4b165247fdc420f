import { bootPlainMachine } from "../../../simulation/lab/plain-machine";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { describeStory, type Steps } from "../harness";
import { placeOrder } from "../hosts/monitoring-page";
import { useAgentKey } from "./agent-key";
import { rentedLab } from "./rented-lab";

const HOST = "192.168.1.11";

/** The host offers room for the whole shop, however small this computer is. */
const ROOM = { CDKTF_MESOS_AGENT_CPUS: "8", CDKTF_MESOS_AGENT_MEMORY_MIB: "16000" };

describeStory({
  name: "rented-shop",
  title: "with a key in ssh-agent, cdktf deploy runs the shop",
  machines: rentedLab(),
  start: shopWithCdktf,
});

/** Deploys the demo shop to one host with `cdktf` itself, and a key that only ssh-agent holds. */
async function shopWithCdktf(place: LabPlace): Promise<Steps> {
  const { lab, startProject } = place;
  const names = { name: "home-master-agent-1", dnsName: "server-1.home.arpa" };
  const machine = await bootPlainMachine(lab, { number: 1, address: HOST, cidr: "192.168.1.0/24", ...names });
  const project = await startProject({
    context: { hosts: { user: "admin", masters: [HOST], agents: [HOST] } },
  });
  const env = { ...ROOM, ...(await useAgentKey(place, machine)) };
  return {
    "cdktf deploy runs the shop, which takes an order": async () => {
      await cdktf(project, ["deploy", ...BOTH_STACKS], env);
      await within(60, "an order", () => placeOrder(machine));
    },
    "cdktf destroy removes it": () => cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH], env),
  };
}
