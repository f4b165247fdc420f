/** Helpers for the tables of keys. Each text is both a finding and a row of the manual. */
import { anything, type Key, type Keys, type Shape } from "./shapes";

/** A key that is carried out. A key without a text is a part of another one, and has no row of its own in the manual. */
export function carried(shape: Shape, text = ""): Key {
  return { shape, text };
}

/** Keys that do nothing here, and why. */
export function idle(names: string, text: string, shape = anything): Keys {
  return withSameFate(names, { shape, level: "no effect", text });
}

/** Keys that do nothing here, although a service may need them. */
export function missed(names: string, text: string, shape = anything): Keys {
  return withSameFate(names, { shape, level: "warning", text: `has no effect: ${text}` });
}

/** Keys with which a file cannot run: why, and what to write instead. */
export function refused(names: string, text: string, shape = anything): Keys {
  return withSameFate(names, { shape, level: "refused", text });
}

function withSameFate(names: string, key: Key): Keys {
  return Object.fromEntries(names.split(" ").map((name) => [name, key]));
}
