import * as fs from "node:fs";
import { parseResources } from "../../mesos/resources";
import type { Machine } from "../machine";
import type { StandIn } from "../stand-in/stand-ins";
import type { Membership } from "./clusters";

/** The simulated agent runs without its unit. A restart of the unit only gives it the resources that drop-ins have added. */
const UNIT = `[Service]
Type=oneshot
EnvironmentFile=/etc/cdktf-mesos/node.env
EnvironmentFile=/etc/cdktf-mesos/facts.env
ExecStart=/usr/local/bin/mesos-agent \${MESOS_RESOURCES}
`;

/** Gives an agent its unit. Returns the program of that unit. */
export function mesosAgent({ root }: Machine, membership: Membership): StandIn {
  fs.writeFileSync(`${root}/etc/systemd/system/mesos-agent.service`, UNIT);
  return async ({ args: [resources = ""] }) => {
    membership.start(parseResources(resources));
    return 0;
  };
}
