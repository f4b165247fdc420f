/** Tells the variables of the user's shell from those that the programs between that shell and the synth have added. */
import { delimiter } from "node:path";
import { isSecretName } from "../../private/passwords";
import { own } from "./tree";
import type { Lookup } from "./variables";

/** The keys with which a deploy reaches AWS and Terraform's services. Some files pass on variables of these names. */
const DEPLOYERS_OWN = /^(?:AWS_|TF_)/;

const OF_PACKAGE_MANAGERS = /^(?:npm_.*|INIT_CWD|PROJECT_CWD|BERRY_BIN_FOLDER|PNPM_SCRIPT_SRC_DIR)$/;
const OF_SYNTH =
  /^(?:CDKTF_(?:OUTDIR|CONTEXT_JSON|CONTINUE_SYNTH_ON_ERROR_ANNOTATIONS|MESOS_SUPERVISED)|SYNTH_BY_CDKTF_MESOS|SYNTH_HCL_OUTPUT|JSII_AGENT)$/;
const OF_REHEARSALS =
  /^(?:SIMULATED_AWS_ACCOUNT|TERRAFORM_BINARY_NAME|CHECKPOINT_DISABLE|DISABLE_VERSION_CHECK|FORCE_COLOR|TMPDIR)$/;

/** The environment of a process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** The variables that Docker Compose would get in the same shell, as far as they can still be told. */
export function shellVariables(environment: Environment): Lookup {
  return (name) => {
    if (DEPLOYERS_OWN.test(name) || setterOf(name, environment) !== undefined) return undefined;
    const value = own(environment, name);
    // A CI system exports an empty text for a secret that it lacks.
    if (value === "" && isSecretName(name)) return undefined;
    if (name !== "PATH" || value === undefined) return value;
    // npm puts its folders first, and this one is the last of them.
    const folders = value.split(delimiter);
    const last = folders.map((folder) => folder.endsWith("node-gyp-bin")).lastIndexOf(true);
    return folders.slice(last + 1).join(delimiter);
  };
}

/** The program that has set a variable; `undefined` if the variable is the user's, or is not set. */
export function setterOf(name: string, environment: Environment): string | undefined {
  const value = own(environment, name);
  if (value === undefined) return undefined;
  if (environment.npm_execpath !== undefined && isOfNpm(name, value, environment)) return "npm";
  if (environment.CDKTF_OUTDIR !== undefined && isOfCdktf(name, value, environment)) return "cdktf";
  return environment.SIMULATED_AWS_ACCOUNT && OF_REHEARSALS.test(name) ? "a rehearsal" : undefined;
}

/** Source: `lib/set-envs.js` of @npmcli/config, and `lib/npm.js` of npm 11. */
function isOfNpm(name: string, value: string, environment: Environment): boolean {
  switch (name) {
    case "NODE":
      return value === environment.npm_node_execpath;
    case "COLOR":
      return value === "0" || value === "1";
    case "EDITOR":
      // npm keeps the user's editor, unless its own configuration names one.
      return value === (environment.npm_config_editor ?? "vi");
    case "NODE_OPTIONS":
      return value === environment.npm_config_node_options;
    case "NODE_ENV":
      return value === "production" && /\bdev\b/.test(environment.npm_config_omit ?? "");
    default:
      return OF_PACKAGE_MANAGERS.test(name);
  }
}

/** Source: cdktf-cli 0.21. Our own commands synthesize in the same way, but leave `NODE_ENV` alone. */
function isOfCdktf(name: string, value: string, environment: Environment): boolean {
  if (name === "NODE_OPTIONS") return value === "--max-old-space-size=4096";
  if (name === "NODE_ENV") return value === "production" && environment.SYNTH_BY_CDKTF_MESOS === undefined;
  return OF_SYNTH.test(name);
}
