import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { imageName, SOCK_SHOP_SERVICES, type SockShopService } from "../../lib/sock-shop/services";

const FILE = join(__dirname, "../../docs/reference/sock-shop.md");

const HEAD = [
  "| service | image | cpus | MiB | listens on | health check | talks to |",
  "|---|---|---|---|---|---|---|",
];

function row(service: SockShopService): string {
  const { name, cpus = 0.2, memoryMiB, ports = [], hostPorts = [], links = [] } = service;
  const listens = [...ports.map(String), ...hostPorts.map((port) => `${port} of every agent`)];
  const talks = links.map(
    (link) => `${link.taskName}:${link.port}${link.startAfter ? " *" : ""}${link.restartAfter ? " †" : ""}`,
  );
  return `| \`${name}\` | \`${imageName(service, {})}\` | ${cpus} | ${memoryMiB} | ${listens.join(", ")} | ${checkOf(service)} | ${talks.join(", ")} |`;
}

function checkOf({ healthCheck }: SockShopService): string {
  const check = healthCheck._spec();
  return check.kind === "http" ? `\`${check.path}\`` : "TCP";
}

describe("docs/reference/sock-shop.md", () => {
  it("has an up-to-date table of the services", () => {
    const table = [...HEAD, ...SOCK_SHOP_SERVICES.map(row), ""].join("\n");
    if (process.env.UPDATE_GOLDEN === "1") {
      const text = readFileSync(FILE, "utf8");
      writeFileSync(FILE, text.replace(/\| service \| image[^]*?\n(?!\|)/, table));
    }

    expect(readFileSync(FILE, "utf8")).toContain(table);
  });
});
