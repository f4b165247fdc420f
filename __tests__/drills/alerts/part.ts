import { installPackages } from "../../../tools/simulation/lab/host";
import { isOnPath } from "../../../tools/terminal/find-program";
import type { Part } from "../part";
import { inOwnLabs } from "../upgrades/part";
import { alertedShop } from "./alerted-shop";
import { keptHistory } from "./kept-history";

/** Debian's packages, each with a program of its name, which the simulated images run. */
const PACKAGES = ["prometheus", "prometheus-node-exporter", "prometheus-alertmanager"];

const LABS = inOwnLabs([
  {
    name: "messages",
    title:
      "a stopped database, a lost agent and a lost master send one message each; an update, a deploy and a renewal send none",
    start: alertedShop,
  },
  { name: "history", title: "the monitoring of an earlier release keeps its history", start: keptHistory },
]);

/** The monitoring, with the real Prometheus and Alertmanager, a mailbox and a webhook. */
export const SENT_ALERTS: Part = {
  drills: LABS.drills,
  play(options) {
    installPackages(
      PACKAGES.filter((name) => !isOnPath(name)),
      options.print,
    );
    return LABS.play(options);
  },
};
