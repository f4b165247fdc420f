import type { TerraformStack } from "cdktf";
import { ValidationError } from "../errors";
import type { NetworkAttributes } from "../network/imported-network";
import type { INetwork } from "../network/i-network";
import { Network } from "../network/network";

/**
 * Uses the existing VPC in a stack.
 *
 * @throws Error naming the place in cdktf.json, when a value is not valid
 */
export function importNetwork(stack: TerraformStack, attributes: NetworkAttributes): INetwork {
  try {
    return Network.fromAttributes(stack, "Network", attributes);
  } catch (error) {
    if (!(error instanceof ValidationError)) throw error;
    throw new Error(`context.network in cdktf.json: ${error.message}`);
  }
}
