import type { FixedAddress } from "../../../lib/contracts/address-format";
import { parseJson } from "../model/definition";
import type { Paths } from "../model/paths";
import { amendmentFile } from "../protection/policies";
import type { Host } from "../system/ports";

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
