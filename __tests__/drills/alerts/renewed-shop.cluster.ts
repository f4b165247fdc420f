import { PAGE_TASK } from "../../../lib/contracts/monitoring-names";
import type { LabMachine } from "../../../simulation/lab";
import { changeContext } from "../edit-project";
import { describeCluster } from "../harness";
import { ALERTED_SHOP, type AlertedShop, DATABASE } from "./alerted-shop";

describeCluster({ ...ALERTED_SHOP, name: "alerts-renewed", agents: 2 }, (drill) => {
  drill("messages-database", "a stopped database sends one message, and one when it is back", (shop) =>
    shop.incident(
      `${DATABASE} is down`,
      () => shop.command("stop", DATABASE),
      () => shop.command("start", DATABASE),
    ),
  );
  // Each cluster loses only one agent: Prometheus repeats the end of an alert for 15 minutes, which would add a message to the next loss.
  drill(
    "messages-prometheus",
    "the lost agent of Prometheus and of the database sends one message, and one when it is back",
    async (shop) => shop.lose((await shop.agentsOf(PAGE_TASK))[0] as LabMachine),
  );
  drill(
    "messages-renewal",
    "`sock-shop renew` replaces all agents, and sends no message",
    (shop) => shop.unnoticed(() => renew(shop)),
    { lasting: true },
  );
});

async function renew(shop: AlertedShop): Promise<void> {
  const before = shop.cluster.agents.map(({ id }) => id);
  changeContext(shop.project, { agentType: "m5.large" });
  await shop.command("renew");
  for (const { id } of shop.cluster.agents) expect(before).not.toContain(id);
}
