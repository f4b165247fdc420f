import type { Paths } from "../../runtime/model/paths";

/** The folder with a file for each application, with the aliases that its last deploy has declared. */
export const applicationsFolder = ({ root }: Paths): string => `${root}/applications`;
