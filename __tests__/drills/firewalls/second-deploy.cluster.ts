// The check of the firewall while Weave's own rules are loaded.
import * as fs from "node:fs";
import type { LabMachine } from "../../../simulation/lab/machine";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { iptablesFolder, iptablesScripts } from "../../rootfs/weave-rules";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import { describeStory, lab, type RunOptions, type Steps } from "../harness";
import { addressesByRole, bootHosts } from "../hosts/boot-hosts";
import { mustSucceed, runScript } from "../lab-cluster";

/** A host without any such rule needs no check. It has no port, because 1.8.7 cannot list one that a newer iptables has written. */
const OWNERS_RULE = "-A INPUT -s 192.0.2.7/32 -j DROP";

describeStory({
  name: "second-deploy",
  title: "later deploys pass the firewall's check while Weave runs, also with iptables 1.8.7",
  machines: lab(),
  start: secondDeploy,
});

async function secondDeploy(place: LabPlace, { print, virtual }: RunOptions): Promise<Steps> {
  const hosts = await bootHosts(place.lab, { masters: 1, agents: 1 }, { together: true });
  const machines = hosts.map(({ machine }) => machine);
  const onAll = (script: string) => Promise.all(machines.map((machine) => runScript(machine, script)));
  const project = await place.startProject({ context: { labFirewalls: addressesByRole(hosts) } });
  useProgram(project, "firewalls");
  const deployFor = async (cidr: string) => {
    changeContext(project, { labRouterCidrs: [cidr] });
    expect(await cdktf(project, ["deploy", ...MESOS_STACK])).not.toContain("check-firewall:");
    // The check keeps the list that it has tried.
    const [, ofAgent] = await onAll("cat /etc/cdktf-mesos/traffic");
    expect(ofAgent).toContain(`published in tcp 443 ${cidr},`);
    expect(await onAll("/opt/cdktf-mesos/bin/check-firewall 2>&1")).toEqual(["", ""]);
  };
  return {
    "the first deploy starts Weave, which adds its rules": async () => {
      await onAll(
        `apt-get update && apt-get install --yes --no-install-recommends iptables && iptables ${OWNERS_RULE}`,
      );
      await deployFor("192.168.0.0/16");
      for (const rules of await onAll("iptables-save")) {
        expect(rules).toContain("Weave Net control port");
        if (!rules.includes("-A WEAVE-IPSEC-IN -s "))
          print("this Weave has no fast data path, and so no rules of IPsec");
      }
    },
    "a deploy with other 'router.cidrs' has no warning": () => deployFor("198.51.100.0/24"),
    // Only containers can get files from this computer.
    ...(!virtual && {
      "nor has one with iptables 1.8.7": async () => {
        for (const machine of machines) await installOldIptables(machine);
        for (const version of await onAll("sudo iptables-nft-save | head -n 1"))
          expect(version).toContain("v1.8.7");
        await deployFor("203.0.113.0/24");
      },
    }),
    "a destroy leaves only the owner's rule": async () => {
      await cdktf(project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
      for (const rules of await onAll("/usr/sbin/iptables-save | grep -E '^-A|WEAVE'"))
        expect(rules.trim()).toBe(OWNERS_RULE);
    },
  };
}

/** Puts it in front of the machine's own. A newer one has written Weave's rules, as that of its image does. */
async function installOldIptables(machine: LabMachine): Promise<void> {
  const [folder, place] = [iptablesFolder("1.8.7"), "/opt/old-iptables"];
  const options = { recursive: true, verbatimSymlinks: true };
  for (const part of ["/lib", "/usr/lib", "/usr/sbin"])
    fs.cpSync(folder + part, machine.file(place + part) as string, options);
  for (const [name, line] of Object.entries(iptablesScripts("1.8.7"))) {
    // Debian 11's is older than that of any system that we support.
    if (name === "nft") continue;
    const script = `#!/bin/sh\n${line.replaceAll(folder, place)}\n`;
    await mustSucceed(
      machine,
      "bash",
      "-c",
      'echo "$1" >"$0" && chmod +x "$0"',
      `/usr/local/sbin/${name}`,
      script,
    );
  }
}
