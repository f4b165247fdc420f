/** Protocol of an `OutboundRule`. */
export enum OutboundProtocol {
  /** TCP, as databases and mail servers use it. */
  TCP = "tcp",
  /** UDP. */
  UDP = "udp",
}

/**
 * A destination outside the cluster to which tasks may connect. Give `cidrs`, `securityGroupId` or both.
 *
 * All values but `protocol` may be Terraform values. A whole list of `cidrs` must be known at plan time.
 */
export interface OutboundRule {
  /** Port of the destination, or the first port of a range: 1 to 65535. */
  readonly port: number;
  /**
   * Last port of a range.
   *
   * @default - only `port`
   */
  readonly lastPort?: number;
  /**
   * Protocol of the connections.
   *
   * @default OutboundProtocol.TCP
   */
  readonly protocol?: OutboundProtocol;
  /**
   * IPv4 networks of the destination, like `["10.1.0.0/16"]`. Use `["0.0.0.0/0"]` for a service whose addresses change.
   *
   * @default - only `securityGroupId`
   */
  readonly cidrs?: string[];
  /**
   * Id of the destination's security group, such as that of a database in the VPC. That group gets the matching inbound rule, so it
   * must not declare inline `ingress` rules.
   *
   * @default - only `cidrs`
   */
  readonly securityGroupId?: string;
  /**
   * Description of the rules in AWS: at most 255 letters, digits, spaces and `._-:/()#,@[]+=&;{}!$*`.
   *
   * @default "outbound connections of tasks"
   */
  readonly description?: string;
}
