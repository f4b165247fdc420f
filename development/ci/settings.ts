/**
 * A positive number from an environment variable.
 *
 * @throws Error if the variable has another value
 */
export function numberFrom(variable: string, usual: number, most = Infinity): number {
  const text = process.env[variable];
  return text ? positiveNumber(variable, text, most) : usual;
}

/** @throws Error that names the setting, if the text is no number in that range */
export function positiveNumber(setting: string, text: string, most = Infinity): number {
  const value = Number(text);
  if (value > 0 && value <= most) return value;
  const limit = most === Infinity ? "" : ` up to ${most}`;
  throw new Error(`${setting} must be a positive number${limit}, got ${JSON.stringify(text)}`);
}
