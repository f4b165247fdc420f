import { printable } from "../../client/terminal/printable";
import type { Inspection } from "./inspect-compose";

/** Names the secrets without which the first plan would stop. `compose` and `new` print it. */
export function unsetSecretLines({ unsetSecrets }: Inspection): string[] {
  if (unsetSecrets.length === 0) return [];
  return [
    "A deploy or a rehearsal stops until you set these variables, which look like secrets:",
    `  ${printable(unsetSecrets.join(", "))}`,
    "Set them in .env beside the Compose file. If one is meant to be empty, write NAME= there.",
  ];
}
