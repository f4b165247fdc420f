import type { World } from "../rules";
import type { Computed } from "../value";
import { ACCOUNT, arn, newId } from "./naming";

/** Default values of attributes with these names, for every AWS type whose rules set no better ones. */
export function genericIdentity(type: string, world: World): Computed {
  const kind = type.replace(/^aws_/, "").replaceAll("_", "-");
  const id = newId(kind);
  const [service = kind] = kind.split("-");
  return { id, arn: arn(service, world, `${kind}/${id}`), owner_id: ACCOUNT, account_id: ACCOUNT };
}
