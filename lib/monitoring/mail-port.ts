import type { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import { DEFAULT_MAIL_PORT, type MailOptions } from "./alert-options";

/** Lets the agents reach the mail server, if there is one. Security groups know no host names, so any address is allowed. */
export function openMailPort(cluster: MesosCluster, mail?: Pick<MailOptions, "port">): void {
  if (mail !== undefined) cluster._allowOutbound(mail.port ?? DEFAULT_MAIL_PORT, "alerts by mail");
}
