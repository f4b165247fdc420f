import { once } from "node:events";
import type * as http from "node:http";
import type { AddressInfo } from "node:net";

import { SOCK_SHOP_SERVICES } from "../../../lib/sock-shop/services";

type CreateService = (service: string, hosts: ReadonlyMap<string, string>) => http.Server;

const { createService, prepareService } = jest.requireActual<{
  readonly createService: CreateService;
  readonly prepareService: (...args: Parameters<CreateService>) => Promise<void>;
}>("../../../simulation/images/shared/server/usr/local/lib/service.js");

/** A request to a service. */
interface Call {
  /** The service that made it; the edge router passes on what its client has said. */
  readonly from: string;
  readonly to: string;
  readonly asked: string;
}

/** The simulated services of a rehearsal, at loopback ports of this process. Each knows only those it is linked to. */
export class SimulatedShop {
  public readonly calls: Call[] = [];
  /** Services whose real process would have ended. */
  public readonly crashes: string[] = [];
  private readonly servers = new Map<string, http.Server>();

  public static async open(): Promise<SimulatedShop> {
    const shop = new SimulatedShop();
    const hosts = new Map(SOCK_SHOP_SERVICES.map(({ name }) => [name, new Map<string, string>()]));
    for (const [name, known] of hosts) await shop.start(name, known);
    for (const { name, links = [] } of SOCK_SHOP_SERVICES) {
      for (const { taskName } of links) hosts.get(name)?.set(taskName, shop.address(taskName));
    }
    return shop;
  }

  /** HOST:PORT of a service. */
  public address(service: string): string {
    return `127.0.0.1:${(this.servers.get(service)?.address() as AddressInfo).port}`;
  }

  /** Does what a service does at its start. */
  public prepare(service: string): Promise<void> {
    const { links = [] } = SOCK_SHOP_SERVICES.find(({ name }) => name === service) ?? {};
    return prepareService(service, new Map(links.map(({ taskName }) => [taskName, this.address(taskName)])));
  }

  /** Ends some services; without names, all. */
  public close(...services: string[]): void {
    for (const [name, server] of this.servers) {
      if (services.length > 0 && !services.includes(name)) continue;
      server.close();
      server.closeAllConnections();
    }
  }

  private async start(name: string, hosts: ReadonlyMap<string, string>): Promise<void> {
    const server = createService(name, hosts);
    server.on("request", ({ headers, method, url }) => {
      this.calls.push({ from: headers["user-agent"] ?? "", to: name, asked: `${method} ${url}` });
    });
    server.on("crash", () => this.crashes.push(name));
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    this.servers.set(name, server);
  }
}
