import type { CloudObject } from "./cloud";
import type { Fields } from "./value";

/** Values that a hook returns for computed attributes, such as the address of a machine; or nothing. */
// eslint-disable-next-line @typescript-eslint/no-invalid-void-type -- a hook without a return statement is the common one
export type Offer = Partial<CloudObject> | void;

/**
 * Functions that are called when the simulated cloud changes. A rehearsal uses them to turn records into machines.
 *
 * If a hook throws, the change of that resource fails, and Terraform shows the error's message. Values that a hook returns
 * replace those that the provider generated. A hook cannot change attributes that the plan has already fixed.
 */
export interface CloudHooks {
  /**
   * Called when an object is about to be created. If this throws, the object is not created.
   *
   * @param written values of write-only arguments, which the object does not contain
   */
  created?(type: string, object: CloudObject, written?: Fields): Promise<Offer>;
  /** Called when an object is about to change. If this throws, the object stays as it was. */
  updated?(type: string, before: CloudObject, after: CloudObject, written?: Fields): Promise<Offer>;
  /** Called when an object is about to be removed. If this throws, the object stays. */
  deleted?(type: string, object: CloudObject): Promise<void>;
}
