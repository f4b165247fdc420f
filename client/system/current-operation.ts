import { AsyncLocalStorage } from "node:async_hooks";
import { type Operation, OPERATION_VARIABLE } from "../../machines/protocol/requests/operations";

/** The operation whose work this process is doing; see `operating`. */
export const currentOperation: AsyncLocalStorage<Operation> = new AsyncLocalStorage();

/** Its id, or that of the operation which has started this process. Every request and run of Terraform has it, so none waits for its own lease. */
export function operationId(): string | undefined {
  return currentOperation.getStore()?.id ?? process.env[OPERATION_VARIABLE];
}
