import { ALERTS_TASK, PAGE_TASK } from "../../../lib/contracts/monitoring-names";
import { SOCK_SHOP_SERVICES } from "../../../lib/sock-shop/services";
import type { LabMachine } from "../../../simulation/lab";
import { declareServices } from "../../../development/package/declare-services";
import { changeContext } from "../edit-project";
import { describeCluster } from "../harness";
import { ALERTED_SHOP, type AlertedShop, DATABASE, SERVICE } from "./alerted-shop";

describeCluster({ ...ALERTED_SHOP, name: "alerts-updated", agents: 3 }, (drill) => {
  drill(
    "messages-agent",
    "a lost agent with a replica of Alertmanager sends one message, and one when it is back",
    async (shop) => {
      const prometheus = await shop.agentsOf(PAGE_TASK);
      await shop.lose(
        (await shop.agentsOf(ALERTS_TASK)).find((one) => !prometheus.includes(one)) as LabMachine,
      );
    },
  );
  drill("messages-master", "the loss of the only master sends one message, and one when it is back", (shop) =>
    shop.lose(shop.cluster.masters[0] as LabMachine, "The only master is down"),
  );
  drill(
    "messages-update",
    "a deploy that updates a service, its database and Prometheus, and adds a replica, sends no message",
    (shop) => shop.unnoticed(() => update(shop)),
    { lasting: true },
  );
});

async function update(shop: AlertedShop): Promise<void> {
  const changed = (name: string) =>
    [SERVICE, DATABASE].includes(name) ? { environment: { VERSION: "2" } } : { enabled: false };
  const services = Object.fromEntries(SOCK_SHOP_SERVICES.map(({ name }) => [name, changed(name)]));
  declareServices(shop.project.project, JSON.stringify(services));
  changeContext(shop.project, { copies: 2 });
  await shop.deploy();
}
