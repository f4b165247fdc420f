import { readFileSync, writeFileSync } from "node:fs";
import type { PriceList, PriceTable } from "../../lib/guard/prices";
import { readPrices } from "./read-prices";

/**
 * Updates the prices of some regions in a price table. If one cannot be read, the file stays as it is.
 *
 * @param regions all regions in the table if empty
 * @returns a line for each region
 */
export async function updatePrices(
  file: string,
  regions: readonly string[],
  address: string,
): Promise<string[]> {
  const table = JSON.parse(readFileSync(file, "utf8")) as PriceTable;
  const updated = new Map(Object.entries(table.regions));
  const lines: string[] = [];
  for (const region of regions.length === 0 ? [...updated.keys()] : regions) {
    const lists = await readPrices(region, address);
    lines.push(`${region}: ${changes(updated.get(region) ?? [], lists)}`);
    updated.set(region, lists);
  }
  const sorted = [...updated].sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(file, tableText({ ...table, regions: Object.fromEntries(sorted) }));
  return lines;
}

/** The text of a price table: a line for each list, so that a diff shows which lists changed. */
function tableText({ currency, regions }: PriceTable): string {
  const blocks = Object.entries(regions).map(([region, lists]) => {
    const lines = lists.map((list) => `      ${JSON.stringify(list)}`).join(",\n");
    return `    ${JSON.stringify(region)}: [\n${lines}\n    ]`;
  });
  return `{\n  "currency": ${JSON.stringify(currency)},\n  "regions": {\n${blocks.join(",\n")}\n  }\n}\n`;
}

function changes(before: readonly PriceList[], after: readonly PriceList[]): string {
  const [old, now] = [before, after].map(
    (lists) => new Map(lists.flatMap(({ prices }) => Object.entries(prices))),
  ) as [Map<string, number>, Map<string, number>];
  const changed = [...now].filter(([item, price]) => old.has(item) && old.get(item) !== price);
  const added = [...now.keys()].filter((item) => !old.has(item));
  const gone = [...old.keys()].filter((item) => !now.has(item));
  return `${now.size} prices: ${changed.length} changed, ${added.length} new, ${gone.length} gone`;
}
