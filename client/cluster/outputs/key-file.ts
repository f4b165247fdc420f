import { resolve } from "node:path";
import { canReach } from "../../../lib/contracts/existence";
import { expandHome } from "../../ssh-keys/read-key";
import { readStackOrNothing } from "../../stacks/stack-files";
import { SIMULATED_VARIABLE } from "../../terraform/aws-environment";
import { type ClusterOutput, ownOutputs } from "./cluster-outputs";

/**
 * Finds the private key of a cluster on this computer. The last deploy may have run on another one, with the key at another path.
 *
 * @param folder folder of the synthesized stack
 * @returns the first path that this user can reach, or else that of the last deploy
 */
export function keyFileOf(cluster: ClusterOutput, folder: string): string {
  const { output = {}, variable = {}, "//": comments } = readStackOrNothing(folder);
  const declared = ownOutputs(output).find(({ path }) => path === cluster.path)?.key_file ?? "";
  const name = /^\$\{var\.([\w-]+)\}$/.exec(declared)?.[1];
  const ownKey = process.env.CDKTF_MESOS_SSH_KEY;
  const paths = [
    // the machines of a rehearsal accept only this key, whichever key the program names
    process.env[SIMULATED_VARIABLE] && process.env.TF_VAR_private_key_file,
    comments?.mesos_copies && ownKey && resolve(expandHome(ownKey)),
    name && process.env[`TF_VAR_${name}`],
    // the state may be a colleague's, whose path means another key here
    comments?.mesos_copies && declared,
    cluster.key_file,
    name === undefined ? declared : variable[name]?.default,
  ];
  const absolute = (path: string) => resolve(folder, expandHome(path));
  const files = paths.flatMap((path) => (typeof path === "string" && path !== "" ? absolute(path) : []));
  return files.find(canReach) ?? files.find((file) => canReach(`${file}.pub`)) ?? cluster.key_file;
}
