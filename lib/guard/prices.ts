import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Prices of the same date and source, by instance type or by one of the names in `ITEMS`. */
export interface PriceList {
  /** `2026-07-20`, or `2026-07` if the day is not known. */
  readonly date: string;
  readonly source: string;
  readonly prices: Readonly<Record<string, number>>;
}

/** The content of `price-table.json`: on-demand list prices without taxes, which `npm run prices` updates. */
export interface PriceTable {
  readonly currency: string;
  readonly regions: Readonly<Record<string, readonly PriceList[]>>;
}

/** Names of prices that are not for an instance type. All prices are for an hour, except those of volumes: for a GB and month. */
export const ITEMS = {
  volume: "gp3 volume",
  address: "public IPv4 address",
  loadBalancer: "application load balancer",
  networkBalancer: "network load balancer",
  natGateway: "NAT gateway",
} as const;

/** The file with the table of prices. */
export const PRICE_FILE = join(__dirname, "price-table.json");

let table: PriceTable | undefined;

/** The table of prices, which is read once. */
export function priceTable(): PriceTable {
  return (table ??= JSON.parse(readFileSync(PRICE_FILE, "utf8")) as PriceTable);
}
