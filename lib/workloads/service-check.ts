import { Construct } from "constructs";

import { checkedProps } from "../private/checked-props";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { TaskRegistry } from "../deployment/task-registry";
import { RawBlock } from "../private/raw-block";
import { validateForm } from "../private/value-checks";

/** Properties for `ServiceCheck`. */
export interface ServiceCheckProps {
  /** The cluster to check: all services that the code declares on it. */
  readonly cluster: IMesosCluster;
  /**
   * URL at which the machine that runs Terraform reaches the status of a master, usually through an SSH tunnel.
   *
   * For the default, keep this tunnel to any master open while you plan:
   *
   * ```sh
   * ssh -L 5052:127.0.0.1:5052 ubuntu@MASTER sudo systemd-socket-activate \
   * --listen=127.0.0.1:5052 --accept --inetd /opt/cdktf-mesos/launcher/bin/tell-status
   * ```
   *
   * @default "http://127.0.0.1:5052/"
   */
  readonly address?: string;
}

/** Name of the output that lists the services in the status of a master. */
const OUTPUT = "services";

/**
 * A check that makes `terraform plan` warn about services that do not run as declared, with the reason for each.
 *
 * Terraform reads the status of a master as if it were the state of another stack, so it needs no provider. It also
 * warns if no master answers.
 *
 * With this check, `terraform plan -detailed-exitcode` exits with 2 even if nothing changes.
 *
 * @see https://developer.hashicorp.com/terraform/language/checks
 */
export class ServiceCheck extends Construct {
  constructor(scope: Construct, id: string, props: ServiceCheckProps) {
    super(scope, id);
    props = checkedProps(this, "ServiceCheckProps", props);
    const { address = "http://127.0.0.1:5052/", cluster } = props;
    validateForm(
      this,
      "address",
      address,
      /^https?:\/\/[^\s"\\$%]+$/,
      "a URL that begins with http:// or https://",
    );
    const services = () => TaskRegistry.of(cluster).tasks.specs.map(({ taskName }) => taskName);
    new RawBlock(this, "Block", (name) => ({ check: { [name]: checkOf(name, services(), address) } }));
  }
}

/** The content of the check, for its name and the services that the code declares. */
function checkOf(name: string, services: readonly string[], address: string): object {
  const told = `data.terraform_remote_state.${name}.outputs.${OUTPUT}`;
  const declared = JSON.stringify(services);
  const amiss =
    `[for name in ${declared} : "\${name}: \${lookup(${told}, name, "no master knows it")}" ` +
    `if lookup(${told}, name, "-") != ""]`;
  return {
    data: { terraform_remote_state: { [name]: { backend: "http", config: { address } } } },
    assert: [
      {
        condition: `\${length(${amiss}) == 0}`,
        error_message: `services do not run as declared: \${join("; ", ${amiss})}`,
      },
    ],
  };
}
