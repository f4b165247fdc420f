import type { Paths } from "../../runtime/model/paths";

/** The addresses that this master knows. It exists from the first one on. */
export const assignmentsFile = ({ root }: Paths): string => `${root}/addresses`;

/** A copy that Mesos can read, and its name at `/assets`, where the other masters ask for it. */
export const servedFile = ({ run }: Paths): string => `${run}/addresses`;
export const ADDRESSES_ASSET = "cdktf-mesos-addresses";
