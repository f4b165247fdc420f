import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { Cidr, formatCidr, subnetAt } from "../contracts/ipv4";
import { FIXED_SUBNET_PREFIX } from "./subnet-cidrs";
import { validateWholeNumber } from "../private/value-checks";

/** Allocates the /28 networks of a reserved range, one after the other. */
export class CidrAllocator {
  private next = 0;

  constructor(
    private readonly scope: IConstruct,
    private readonly reserved: Cidr,
  ) {}

  /** @throws ValidationError if fewer than `count` networks are left, or `count` is not a valid number of networks */
  public allocate(count: number): string[] {
    validateWholeNumber(this.scope, "count", count, [0, 2 ** (FIXED_SUBNET_PREFIX - 16)]);
    const capacity = Math.floor(this.reserved.size / 2 ** (32 - FIXED_SUBNET_PREFIX));
    const left = capacity - this.next;
    if (count > left) {
      throw new ValidationError(
        this.scope,
        `the reserved range ${formatCidr(this.reserved)} has ${left} free /${FIXED_SUBNET_PREFIX} networks, ` +
          `but ${count} are needed; give the network a larger range`,
      );
    }
    const first = this.next;
    this.next += count;
    return Array.from({ length: count }, (_, index) =>
      formatCidr(subnetAt(this.reserved, FIXED_SUBNET_PREFIX, first + index)),
    );
  }
}
