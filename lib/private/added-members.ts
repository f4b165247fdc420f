/**
 * Programs extend our classes, so a member that we add may have the name of one of theirs. A private member therefore has a name with
 * `#`, an internal one has a symbol of this file, and a public property comes from `addProperties`.
 */

/**
 * Gives a class read-only properties that a subclass can replace with a field, a getter or a method of its own.
 *
 * Declare them in an interface with the name of the class: in the class itself, TypeScript would refuse either the field or the getter.
 * The library must not read them, because it may get those of a subclass.
 */
export function addProperties<Instance extends object, Name extends keyof Instance>(
  type: { readonly prototype: Instance },
  getters: { readonly [One in Name]: (instance: Instance) => Instance[One] },
): void {
  for (const [name, read] of Object.entries(getters) as [string, (instance: Instance) => unknown][]) {
    Object.defineProperty(type.prototype, name, {
      configurable: true,
      get(this: Instance): unknown {
        return read(this);
      },
      set(this: Instance, value: unknown): void {
        Object.defineProperty(this, name, { value, configurable: true, enumerable: true, writable: true });
      },
    });
  }
}

/** Key of a member of `SockShop`, `MesosStack` and `HostsStack`. */
export const VOLUMES = Symbol("volumes");
