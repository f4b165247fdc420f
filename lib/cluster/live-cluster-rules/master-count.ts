import { DataAwsNetworkInterfaces } from "@cdktf/provider-aws/lib/data-aws-network-interfaces";
import { dependable, type Precondition } from "cdktf";
import { Construct } from "constructs";
import { CLUSTER_TAG } from "../../contracts/aws-tags";
import { GROWING_CLUSTER } from "../../contracts/terraform-names";
import { preserveAttribute } from "../../private/preserved-value";
import { TerraformData } from "../../private/terraform-data";
import { plural } from "../../contracts/plural";
import { readInPlan, stackVariable, OPTIONAL_TEXT } from "../../private/shared-children";
import { INSTEAD } from "../../contracts/condition-marks";

/** Properties for `MasterCount`. */
export interface MasterCountProps {
  readonly clusterName: string;
  /**
   * Id of the VPC the masters are in.
   *
   * @default - they are existing hosts
   */
  readonly vpcId?: string;
  readonly masterCount: number;
  /**
   * Private addresses of the masters.
   *
   * @default - they are existing hosts
   */
  readonly addresses?: readonly string[];
}

/** Highest number of masters a cluster may have. */
const MOST_MASTERS = 5;

/**
 * Stops every plan that changes the number or the addresses of the masters of a live cluster, before anything changes. A destroy
 * passes, and so do the plans of `add-masters`, which replaces the record once the new masters have joined.
 *
 * The number is recorded in the state at the first deploy, and a plan compares it with the declared one. A state without a record
 * is checked by the masters' network interfaces in AWS, which exist as long as the cluster and outlive its
 * machines.
 */
export class MasterCount extends Construct {
  /** Record of the number. Resources that depend on it are also checked in a plan with `-target`. */
  public readonly record: TerraformData;
  /** Condition that is true in the plans of `add-masters`; undefined if it cannot run. */
  public readonly isGrowing?: string;

  constructor(scope: Construct, id: string, props: MasterCountProps) {
    super(scope, id);
    const { masterCount, vpcId } = props;
    const isGrowing = masterCount === 3 ? growing(this, props.clusterName) : undefined;
    this.isGrowing = isGrowing;
    this.record = new TerraformData(this, "Record", {
      input: { master_count: masterCount },
      lifecycle:
        vpcId === undefined ? undefined : { precondition: this.checksInAws({ ...props, vpcId }, isGrowing) },
    });
    const allowed = isGrowing
      ? `(${isGrowing} && self.input.master_count == 1 ? 1 : 3)`
      : String(masterCount);
    preserveAttribute(this.record, "input.master_count", allowed, (live) => this.refusal(props, live));
  }

  private checksInAws(
    props: MasterCountProps & { readonly vpcId: string },
    isGrowing?: string,
  ): Precondition[] {
    const declared = props.masterCount;
    const interfaces = this.interfaces("Interfaces", props);
    const addresses = { name: "private-ip-address", values: [...(props.addresses ?? [])] };
    const placed = this.interfaces("InPlace", props, addresses);
    // A first deploy creates interfaces meanwhile. So this one is read last, and finds all that the other one has counted.
    placed.dependsOn = [dependable(interfaces)];
    const [all, inPlace, attached] = [
      interfaces,
      placed,
      this.interfaces("Attached", props, { name: "attachment.status", values: ["attached"] }),
    ].map(({ friendlyUniqueId }) => `data.aws_network_interfaces.${friendlyUniqueId}.ids`);
    return [
      {
        condition: `\${length(${all}) <= ${declared}}`,
        errorMessage: this.refusal(props, `\${length(${all})}`),
      },
      {
        // A first deploy that failed also leaves fewer interfaces than declared, but then some have no machine yet.
        condition: `\${length(${all}) >= ${declared} || !contains([1, 3], length(${all})) || length(${attached}) < length(${all})${isGrowing ? ` || ${isGrowing}` : ""}}`,
        errorMessage: this.refusal(props, `\${length(${all})}`),
      },
      {
        condition: `\${length(${all}) != ${declared} || length(${inPlace}) == ${declared}}`,
        errorMessage:
          `${this.node.scope?.node.path}: a master would get another address, but all machines know the masters by those they have. ` +
          "Undo the change of the network: its zones, its ranges, or the order of the clusters in it. If the cluster's first " +
          "deploy has failed, destroy it, and deploy again.",
      },
    ];
  }

  /** Finds the masters' network interfaces. Further filters may narrow them. */
  private interfaces(
    id: string,
    { clusterName, vpcId }: MasterCountProps & { readonly vpcId: string },
    ...more: { name: string; values: string[] }[]
  ): DataAwsNetworkInterfaces {
    const names = Array.from({ length: MOST_MASTERS }, (_, index) => `${clusterName}-master-${index + 1}`);
    return new DataAwsNetworkInterfaces(this, id, {
      filter: [
        { name: "vpc-id", values: [readInPlan(this, "VpcId", vpcId)] },
        { name: `tag:${CLUSTER_TAG}`, values: [clusterName] },
        { name: "tag:Name", values: names },
        ...more,
      ],
    });
  }

  private refusal({ masterCount, vpcId }: MasterCountProps, deployed: string): string {
    const path = this.node.scope?.node.path;
    const [declared, fix] =
      vpcId === undefined
        ? [`'masters' has ${plural(masterCount, "host")}`, "Declare as many as before."]
        : [
            `'masterCount' is ${masterCount}`,
            `Set it: "masterCount": ${deployed} (in the demo shop: in "context" of cdktf.json).`,
          ];
    const other =
      masterCount === 3
        ? `To go from one master to three, make no other edit, and run:\n  ${INSTEAD.addMasters}`
        : "A cluster can only go from one master to three; for another number, create a second cluster.";
    return `${path}: ${declared}, but the cluster has ${deployed}, and a deploy cannot change the number of masters. ${fix} ${other}`;
  }
}

/** Expression that is true in the plans of `add-masters` for a cluster. All clusters of a stack share the variable. */
function growing(scope: Construct, clusterName: string): string {
  const description = "Set by cdktf-mesos add-masters, for the cluster whose masters it takes care of";
  stackVariable(scope, GROWING_CLUSTER, { ...OPTIONAL_TEXT, description });
  return `var.${GROWING_CLUSTER} == "${clusterName}"`;
}
