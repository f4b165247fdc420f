import { cpSync } from "node:fs";
import { Sandbox, shipped } from "../sandbox";

it.each([
  ["no load balancer asks", {}, 600, "0"],
  ["a load balancer asks", {}, 5, "25"],
  ["a network load balancer asks", { networkBalancer: true }, 5, "90"],
])("when %s, a router serves for a time before it closes", async (_, settings, checkedSec, seconds) => {
  const box = new Sandbox();
  cpSync(shipped("machines/scripts/router"), box.path("router"), { recursive: true });
  box.relocate("router/bin/close-router", "/opt/cdktf-mesos");
  for (const path of ["/etc/cdktf-mesos", "/run/mesos-router"]) box.relocate("router/lib/router.sh", path);
  box.write("opt/cdktf-mesos/lib/node.sh", "node_log() { :; }; kill() { false; }");
  box.write("etc/cdktf-mesos/router/settings.json", JSON.stringify(settings));
  box.write("run/mesos-router/private/routes", "web {}");
  box.command("curl", `echo router id 1 ${checkedSec}`);
  box.command("sleep", "");

  expect((await box.run(box.path("router/bin/close-router"), ["7"])).code).toBe(0);
  expect(box.calls("sleep")).toEqual([[seconds]]);
  expect(
    Number(/TimeoutStopSec=(\d+)/.exec(box.read("router/systemd/mesos-router.service"))?.[1]),
  ).toBeGreaterThan(Number(seconds) + 10);
  box.remove();
});
