import { type TerraformResourceLifecycle, type TerraformStack } from "cdktf";
import { TerraformData } from "../../private/terraform-data";
import { defaultSettings, type Settings } from "../settings/settings";
import { SETTING_NAMES, type SettingName, variableName } from "../settings/schema";
import { preserveValue } from "../../private/preserved-value";
import { machineImageOf } from "../settings/choices";
import { INSTEAD } from "../../contracts/condition-marks";

/** Construct id of the resource that records the settings in the state. */
export const SETTINGS_RECORD = "Settings";

type Check = NonNullable<TerraformResourceLifecycle["postcondition"]>[number];

/**
 * Settings whose defaults are not compared with the last deploy. `forgetCluster` only affects a destroy, and `allowSameName`
 * a first deploy. The monitoring and `mastersRunTasks` have checks of their own.
 */
const UNCOMPARED: readonly SettingName[] = [
  "forgetCluster",
  "allowSameName",
  "monitoring",
  "clusterMetrics",
  "mastersRunTasks",
];
const isCompared = (name: SettingName) => !UNCOMPARED.includes(name);

/** The key of a setting in the record. `tls` has one for each of its two defaults, so that a value is only compared with its own. */
function keyOf(name: SettingName, { onOwnHosts }: Settings): string {
  return name === "tls" && !onOwnHosts ? "tlsOnAws" : name;
}

/**
 * Records the settings of the stack `mesos` in its state, and stops a plan in which a default would replace a deployed
 * value. Terraform checks this before it changes anything, but not when it destroys the stack.
 *
 * Changes on purpose pass here; `MesosCluster` stops those that a live cluster cannot follow.
 *
 * A setting that is set nowhere keeps the value of the last deploy in the record, so that it can be compared.
 */
export function recordSettings(stack: TerraformStack, settings: Settings): TerraformData {
  const recorded = SETTING_NAMES.filter(isCompared);
  const defaults = defaultSettings(settings).filter(isCompared);
  return new TerraformData(stack, SETTINGS_RECORD, {
    input: Object.fromEntries(recorded.map((name) => [keyOf(name, settings), settings[name]])),
    lifecycle: {
      ignoreChanges: defaults.map((name) => `input.${keyOf(name, settings)}`),
      // A record may lack a setting.
      postcondition: defaults.map((name) =>
        defaultCheck(settings, name, `try(self.input.${keyOf(name, settings)}, var.${variableName(name)})`),
      ),
    },
  });
}

/**
 * Stops a plan of the stack `sock-shop` if its settings differ from those of the cluster, which are in the outputs of the
 * stack `mesos`. Without a cluster there is nothing to compare.
 *
 * @param cluster expression for the output of `mesos` about the cluster
 */
export function compareWithCluster(
  stack: TerraformStack,
  settings: Settings,
  cluster: string,
): TerraformData {
  const deployed: Partial<Record<SettingName, string>> = {
    clusterName: `${cluster}.name`,
    agentCount: `${cluster}.agent_count`,
    agentType: `${cluster}.agent_type`,
  };
  const defaults = defaultSettings(settings).filter((name) => name in deployed);
  const masters = `length(${cluster}.masters)`;
  return new TerraformData(stack, "Settings", {
    lifecycle: {
      precondition: [
        {
          condition: `\${${cluster}.name == "" || ${masters} == var.master_count}`,
          errorMessage:
            `masterCount is ${settings.masterCount}, but the cluster has \${${masters}}. ` +
            preserveAdvice("masterCount", `\${${masters}}`) +
            `\n\nThe only possible change is from one master to three. For that, set masterCount to 3, and run:\n  ${INSTEAD.addMasters}`,
        },
        rolesCheck(settings, cluster),
        ...defaults.map((name) => {
          // The output may lack the key, as that of a destroyed cluster does.
          const value = `try(${deployed[name]}, var.${variableName(name)})`;
          return defaultCheck(settings, name, value, `${cluster}.name == ""`);
        }),
      ],
    },
  });
}

/** With the wrong roles, the databases would wait for their volumes on another machine. */
function rolesCheck({ mastersRunTasks }: Settings, cluster: string): Check {
  return {
    condition: `\${${cluster}.name == "" || try(${cluster}.masters_run_tasks, false) == ${mastersRunTasks}}`,
    errorMessage: `mastersRunTasks is ${mastersRunTasks}, but the cluster has ${!mastersRunTasks}. ${preserveAdvice("mastersRunTasks", `${!mastersRunTasks}`)}`,
  };
}

/**
 * Returns a check that fails if the default of a setting would replace a different deployed value.
 *
 * @param deployed expression for the deployed value
 * @param unless expression that is true when there is nothing to compare
 */
function defaultCheck(settings: Settings, name: SettingName, deployed: string, unless = "false"): Check {
  const text = `\${jsonencode(${deployed})}`;
  return {
    condition: `\${${unless} || ${deployed} == var.${variableName(name)}}`,
    errorMessage:
      `${name} is not set, and its default ${JSON.stringify(settings[name])} would replace ` +
      `the deployed value ${text}. ${preserveAdvice(name, text)}`,
  };
}

/** Advice to keep a deployed value by setting it. */
function preserveAdvice(name: SettingName, value: string): string {
  return `To keep that, add this line to "context" in cdktf.json:\n\n  "${name}": ${value}`;
}

/**
 * Stops a plan with another `aws_region`, which would replace the whole cluster. The cluster refuses that too, but the
 * record of the settings comes before everything else: after a long plan, `cdktf deploy` can lose the error.
 */
export function preserveRegion(record: TerraformData): void {
  const refusal = (live: string) =>
    `The cluster is in ${live}, but aws_region is \${var.aws_region}, and a live cluster cannot move. Set aws_region to ` +
    `${live} again. For a cluster in another region, use a Terraform workspace or a copy of the project.`;
  preserveValue(record, "awsRegion", "var.aws_region", refusal);
}

/**
 * Stops a plan that changes `machineSystem` from Ubuntu to Debian, or back. Their images have different users, and a deploy logs in to
 * all machines as one user. Another version of the same distribution passes.
 */
export function preserveSshUser(record: TerraformData, system: string): void {
  const { sshUser } = machineImageOf(system);
  const refusal = (live: string) =>
    `machineSystem is ${system}, whose SSH user is ${sshUser}, but the machines of the cluster have the user ${live}. ` +
    "A live cluster can move to another version, but not between Ubuntu and Debian. Undo the change, or create a second cluster.";
  preserveValue(record, "sshUser", `"${sshUser}"`, refusal);
}
