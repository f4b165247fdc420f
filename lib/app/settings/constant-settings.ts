/** A key of `context` in cdktf.json that may only ask for what every cluster has. */
interface ConstantSetting {
  readonly key: string;
  readonly variable: string;
  readonly values: readonly (number | boolean)[];
  /** Why another value is refused. */
  readonly reason: string;
}

const CONSTANT_SETTINGS: readonly ConstantSetting[] = [
  {
    key: "defaultsVersion",
    variable: "CDKTF_MESOS_DEFAULTS_VERSION",
    values: [0, 11],
    reason: "all clusters have the same defaults",
  },
  {
    key: "fixedAddresses",
    variable: "CDKTF_MESOS_FIXED_ADDRESSES",
    values: [true],
    reason: "the shop's services always have fixed addresses",
  },
  {
    key: "shopRoutes",
    variable: "CDKTF_MESOS_SHOP_ROUTES",
    values: [true],
    reason: "the shop always has a route",
  },
  {
    key: "shopVolumes",
    variable: "CDKTF_MESOS_SHOP_VOLUMES",
    values: [true],
    reason: "the shop's databases always have volumes",
  },
];

/**
 * Checks the keys that have no effect. As with settings, a variable that is not empty overrides the file.
 *
 * @throws Error naming the place, the value and the fix, if one asks for another behaviour
 */
export function checkConstantSettings(
  env: Readonly<Record<string, string | undefined>>,
  context: Readonly<Record<string, unknown>>,
): void {
  for (const { key, variable, values, reason } of CONSTANT_SETTINGS) {
    const refusal = (place: string, value: unknown, fix: string) =>
      new Error(`${place} must be left out, as ${reason}, got ${JSON.stringify(value)}; ${fix}`);
    const [text, json] = [env[variable], context[key]];
    if (text) {
      if (!values.map(String).includes(text)) throw refusal(variable, text, `run: unset ${variable}`);
    } else if (json !== undefined && !values.some((value) => value === json)) {
      throw refusal(`context.${key} in cdktf.json`, json, "delete the line");
    }
  }
}
