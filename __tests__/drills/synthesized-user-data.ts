/** The part of a synthesized stack that holds the user-data of its machines. */
export interface InstanceTemplate {
  readonly resource: {
    readonly aws_instance: Readonly<Record<string, { tags: { Name: string }; user_data_base64: string }>>;
  };
  readonly locals?: Readonly<Record<string, string>>;
}

/**
 * The machines of a synthesized stack, with their user-data in base64. In the stack it is `sensitive("…")`, or the same with
 * a local value that several machines share.
 */
export function synthesizedMachines({
  resource,
  locals = {},
}: InstanceTemplate): readonly { id: string; name: string; userData: string }[] {
  return Object.entries(resource.aws_instance).map(([id, { tags, user_data_base64: value }]) => {
    const [, text, local = ""] = /^\$\{sensitive\((?:"([^"]*)"|local\.([\w-]+))\)\}$/.exec(value) ?? [];
    const userData = text ?? locals[local];
    if (userData === undefined)
      throw new Error(`${id}: unknown form of user_data_base64: ${value.slice(0, 80)}`);
    return { id, name: tags.Name, userData };
  });
}
