import { Annotations, Token } from "cdktf";
import { Construct } from "constructs";
import { ADDRESS_RANGE } from "../contracts/address-format";
import { ValidationError } from "../errors";
import { Cidr, cidrsOverlap, parseNetwork } from "../contracts/ipv4";
import { checkedProps } from "../private/checked-props";
import { invalid, shown, validateWholeNumber } from "../private/value-checks";

/** The network of tasks, unless the program sets `ipRange`. */
export const DEFAULT_IP_RANGE = "10.32.0.0/12";

/** Largest packet of Weave that fits into the 9001 bytes of a VPC. */
const VPC_MTU = 8916;

/** Properties for `WeaveNetwork`. */
export interface WeaveNetworkProps {
  /**
   * CIDR range of the tasks' addresses. It must be a literal of at least a /24, and must not overlap the VPC.
   *
   * @default "10.32.0.0/12"
   */
  readonly ipRange?: string;
  /**
   * Maximum packet size (MTU) of the overlay network, in bytes.
   *
   * On AWS, set it to 1376 for traffic between regions.
   *
   * @default - the cluster's: 8916 for the 9001-byte frames of a VPC, and 1376 in a `HostCluster`
   * @see https://github.com/weaveworks/weave/blob/master/site/tasks/manage/fastdp.md
   */
  readonly mtu?: number;
  /**
   * Whether traffic between machines is encrypted.
   *
   * @default true
   */
  readonly encrypted?: boolean;
}

/**
 * The overlay network of a cluster's tasks: Weave Net, to which Mesos connects them through CNI.
 *
 * It creates no resources of its own.
 */
export class WeaveNetwork extends Construct {
  /** CIDR range of the tasks' addresses. */
  public readonly ipRange: string;
  /** Whether traffic between machines is encrypted. */
  public readonly encrypted: boolean;
  readonly #givenMtu?: number;
  #defaultMtu = VPC_MTU;

  constructor(scope: Construct, id: string, props: WeaveNetworkProps = {}) {
    super(scope, id);
    props = checkedProps(this, "WeaveNetworkProps", props);
    this.ipRange = props.ipRange ?? DEFAULT_IP_RANGE;
    this.#givenMtu = props.mtu;
    this.encrypted = props.encrypted ?? true;
    validateRange(this, this.ipRange);
    validateWholeNumber(this, "mtu", this.mtu, [576, VPC_MTU]);
  }

  /** Maximum packet size (MTU) of the overlay network, in bytes. Its default is final once a cluster has the network. */
  public get mtu(): number {
    return this.#givenMtu ?? this.#defaultMtu;
  }

  /** @internal */
  public _nodeEnv(defaultMtu = VPC_MTU): Record<string, string> {
    this.#defaultMtu = defaultMtu;
    return {
      WEAVE_RANGE: this.ipRange,
      WEAVE_MTU: String(this.mtu),
      WEAVE_ENCRYPTED: String(this.encrypted),
    };
  }

  /**
   * Refuses a VPC whose range overlaps that of the overlay network: one of the two would be unreachable.
   *
   * @internal
   */
  public _validateAgainst(vpcCidr: string): void {
    if (cidrsOverlap(parseNetwork(this.ipRange) as Cidr, parseNetwork(vpcCidr) as Cidr)) {
      throw new ValidationError(
        this,
        `'ipRange' must not overlap the VPC's ${JSON.stringify(vpcCidr)}, got ${shown(this.ipRange)}; ` +
          'choose another private range for one of the two (in the demo shop: "weaveRange" in "context" of cdktf.json)',
      );
    }
  }

  /**
   * Warns if administrators connect from the range of the overlay network, because machines send their answers to the
   * overlay instead. `0.0.0.0/0` is fine: it means public addresses, and the range contains none.
   *
   * @internal
   */
  public _warnOfAdministrators(cidrs: string[]): void {
    if (Token.isUnresolved(cidrs)) return;
    const range = parseNetwork(this.ipRange) as Cidr;
    for (const text of cidrs) {
      const cidr = Token.isUnresolved(text) ? undefined : parseNetwork(text);
      if (cidr === undefined || cidr.prefix === 0 || !cidrsOverlap(range, cidr)) continue;
      Annotations.of(this).addWarning(
        `'adminCidrs' holds ${JSON.stringify(text)}, but machines cannot answer anyone in the tasks' network ` +
          `${JSON.stringify(this.ipRange)}; if people connect from there, give the cluster a 'weave' with another 'ipRange'`,
      );
    }
  }
}

function validateRange(scope: Construct, range: string): void {
  const cidr = Token.isUnresolved(range) ? undefined : parseNetwork(range);
  if (cidr === undefined || cidr.prefix > 24) {
    throw invalid(scope, "ipRange", 'be a literal network of at least a /24, like "10.32.0.0/12"', range);
  }
  if (cidrsOverlap(cidr, parseNetwork(ADDRESS_RANGE) as Cidr)) {
    Annotations.of(scope).addWarning(
      `'ipRange' ${JSON.stringify(range)} overlaps ${ADDRESS_RANGE}, so tasks cannot reach each other if any service has a fixed ` +
        "address; choose a private range, or set 'fixedAddresses' to false",
    );
  }
}
