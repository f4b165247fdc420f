import type { FixedAddress } from "../../../lib/contracts/address-format";
import { parseJson } from "../../runtime/model/definition";
import type { Paths } from "../../runtime/model/paths";
import type { Host } from "../../runtime/system/ports";
import { amendmentFile } from "../protection/policies";

/** The addresses that this master knows. It exists from the first one on. */
export const assignmentsFile = ({ root }: Paths): string => `${root}/addresses`;

/** A copy that Mesos can read, and its name at `/assets`, where the other masters ask for it. */
export const servedFile = ({ run }: Paths): string => `${run}/addresses`;
export const ADDRESSES_ASSET = "cdktf-mesos-addresses";

/** Undefined if the service has no fixed address, or if its amendment is missing or damaged. */
export function readFixedAddress(
  host: Pick<Host, "files" | "paths">,
  name: string,
): FixedAddress | undefined {
  return parseJson<{ address?: FixedAddress }>(host.files.read(amendmentFile(host, name)))?.address;
}
