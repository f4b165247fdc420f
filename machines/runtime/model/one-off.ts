/** One-off tasks: the containers that `run SERVICE` starts from the definition of a service. No launcher restarts or ends them. */

export interface OneOff {
  readonly service: string;
  /** Whether it has the volumes in place of the service, which cannot start until it has ended. */
  readonly isAlone: boolean;
}

/** @param unique letters and digits */
export function oneOffId({ service, isAlone }: OneOff, unique: string): string {
  return `${service}.${isAlone ? "alone" : "beside"}.${unique}`;
}

/** Undefined for the id of any other task. */
export function parseOneOffId(id: string): OneOff | undefined {
  const [, service, kind] = /^([a-z][a-z0-9-]*)\.(alone|beside)\.\w+$/.exec(id) ?? [];
  return service === undefined ? undefined : { service, isAlone: kind === "alone" };
}
