import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";

/** The services of a shop with routes. */
export const ROUTED_SHOP = SOCK_SHOP_SERVICES.map(({ name }) => name).filter(
  (name) => name !== "edge-router",
);

const FILE = "lib/app/sock-shop-stack.ts";
const CODE = readFileSync(join(__dirname, "../..", FILE), "utf8");

/**
 * Sets the property `services` of `SockShop` in a copy of the app.
 *
 * @param services its value, as in TypeScript
 */
export function declareServices(project: string, services: string): void {
  const changed = CODE.replace('new SockShop(this, "SockShop", {', `$& services: ${services},`);
  if (changed === CODE) throw new Error(`${FILE} must create SockShop with the id "SockShop"`);
  writeFileSync(join(project, FILE), changed);
}

/** Disables all services but some in a copy of the app. */
export function declareOnly(project: string, names: readonly string[]): void {
  const others = SOCK_SHOP_SERVICES.filter(({ name }) => !names.includes(name));
  const disabled = others.map(({ name }) => [name, { enabled: false }]);
  declareServices(project, JSON.stringify(Object.fromEntries(disabled)));
}
