import { installPackages } from "../../../simulation/lab/host";
import { isOnPath } from "../../../client/terminal/find-program";
import { lab } from "../harness";

/** Debian's packages, each with a program of its name, which the simulated images run. */
const PACKAGES = ["prometheus", "prometheus-node-exporter", "prometheus-alertmanager"];

/** A lab with the real Prometheus and Alertmanager. */
export const MONITORING_LAB = lab({
  onlyContainers: true,
  prepare: async ({ print }) => {
    installPackages(
      PACKAGES.filter((name) => !isOnPath(name)),
      print,
    );
    return {};
  },
});
