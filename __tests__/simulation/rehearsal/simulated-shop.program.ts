import { SOCK_SHOP_SERVICES } from "../../../lib/sock-shop/services";
import { runLoad } from "../../../cli/sock-shop/run-load";
import { SimulatedShop } from "./simulated-shop";
import { Shopper } from "../../cli/sock-shop/shopper";

let shop: SimulatedShop;
beforeEach(async () => {
  jest.spyOn(console, "error").mockImplementation();
  shop = await SimulatedShop.open();
});
afterEach(() => {
  shop.close();
  jest.restoreAllMocks();
});

/** Fails until the front end has seen a request so many times. */
async function failuresUntil(asked: string, times: number): Promise<string[]> {
  const stop = new AbortController();
  const look = setInterval(() => {
    const seen = shop.calls.filter((call) => call.to === "front-end" && call.asked === asked);
    if (seen.length > times) stop.abort();
  }, 20);
  const load = { url: `http://${shop.address("edge-router")}`, clients: 1, rate: 200, duration: 50 };
  const { failures } = await runLoad(load, () => undefined, stop.signal).finally(() => clearInterval(look));
  return [...failures.keys()];
}

/** As many visits as there are socks, so that each would be bought. */
const VISITS = 5;

describe("the simulated shop", () => {
  it("sells socks to the load test, and each service asks just those it is linked to", async () => {
    expect(await failuresUntil("POST /orders", VISITS)).toEqual([]);
    for (const { name } of SOCK_SHOP_SERVICES) await fetch(`http://${shop.address(name)}/health`);

    const asked = (service: string) =>
      new Set(shop.calls.filter(({ from }) => from === service).map(({ to }) => to));
    const services = SOCK_SHOP_SERVICES.filter(({ name }) => name !== "edge-router");
    expect(services.map(({ name }) => [name, [...asked(name)].sort()])).toEqual(
      services.map(({ name, links = [] }) => [name, links.map(({ taskName }) => taskName).sort()]),
    );
    expect(shop.crashes).toEqual([]);
  });

  it("does not crash when the load test finds no catalogue, which the front end answers with 200", async () => {
    shop.close("catalogue-db");

    expect(await failuresUntil("GET /catalogue", 2)).toEqual([
      "GET /catalogue answered 200 without socks for $95 or less",
    ]);
    expect(shop.crashes).toEqual([]);
  });

  it.each([
    ["payment", ["POST /orders answered 500"]],
    ["rabbitmq", []],
  ])("without %s fails %j", async (service, failures) => {
    shop.close(service);

    expect(await failuresUntil("POST /orders", 1)).toEqual(failures);
  });

  it("answers wrong requests as the real front end does, and crashes at an item without an id", async () => {
    const ask = async (asked: string, body?: object, cookie = "") => {
      const [method, path] = asked.split(" ");
      const answer = await fetch(`http://${shop.address("front-end")}${path}`, {
        method,
        headers: { "Content-Type": "application/json", cookie },
        body: body && JSON.stringify(body),
      });
      return { status: answer.status, cookie: answer.headers.getSetCookie().join("; ") };
    };
    const status = async (...args: Parameters<typeof ask>) => (await ask(...args)).status;
    const { cookie } = await ask("POST /register", { username: "without an address", password: "socks" });

    expect(await status("POST /orders", {})).toBe(500);
    expect(await status("GET /orders")).toBe(500);
    expect(await status("POST /orders", {}, cookie)).toBe(406);
    expect(await status("GET /orders", undefined, cookie)).toBe(201);
    expect(await status("POST /cart", {})).toBe(500);
    const basket = await fetch(`http://${shop.address("front-end")}/basket.html`);
    expect({ status: basket.status, page: await basket.text() }).toEqual({
      status: 200,
      page: expect.stringContaining('<ul id="socks">') as string,
    });
    expect(await status("GET /socks.html")).toBe(404);
    expect(shop.crashes).toEqual([]);
    await expect(ask("POST /cart", { id: "" })).rejects.toThrow();
    expect(shop.crashes).toEqual(["front-end"]);
  });

  it("crashes at an order whose session is lost, and at a login without session-db", async () => {
    const shopper = new Shopper(`http://${shop.address("front-end")}`, "early");
    await shopper.visit();
    expect(await shopper.orderAgain()).toBe(201);
    for (const { asked } of shop.calls.filter(({ to }) => to === "session-db"))
      await fetch(`http://${shop.address("session-db")}${asked.split(" ")[1]}`, { method: "DELETE" });

    await expect(shopper.orderAgain()).rejects.toThrow();
    shop.close("session-db");
    await expect(shopper.orders()).rejects.toThrow();
    expect(shop.crashes).toEqual(["front-end", "front-end"]);
  });

  it("still shows socks, and does not crash, without the agent of its volumes", async () => {
    const url = `http://${shop.address("front-end")}`;
    const shopper = new Shopper(url, "early");
    await shopper.visit();
    shop.close("carts-db", "orders-db", "user-db", "session-db");

    expect([await shopper.orderAgain(), await shopper.orders()]).toEqual([500, "login: 401"]);
    expect(await (await fetch(`${url}/catalogue`)).text()).toContain("Colourful");
    expect(shop.crashes).toEqual([]);
  });

  it("has a service user that does not start once its database took duplicates without its index", async () => {
    const register = async () => {
      const body = JSON.stringify({ username: "twin", password: "socks" });
      const headers = { "Content-Type": "application/json" };
      return (await fetch(`http://${shop.address("user")}/register`, { method: "POST", headers, body }))
        .status;
    };

    expect([await register(), await register()]).toEqual([200, 200]);
    await expect(shop.prepare("user")).rejects.toThrow("duplicate key");
  });

  it("labels its metrics as the real services do", async () => {
    await failuresUntil("POST /orders", 1);
    const routes = async (service: string) => {
      const text = await (await fetch(`http://${shop.address(service)}/metrics`)).text();
      return new Set(Array.from(text.matchAll(/route="([^"]*)"/g), ([, route]) => route));
    };

    expect(await routes("catalogue")).toEqual(new Set(["catalogue", "catalogue_id"]));
    expect(await routes("carts")).toContain("/{repository}/{id}");
    expect(await routes("front-end")).toContain("/orders");
  });

  it("names its queue in the health of those that need it", async () => {
    shop.close("rabbitmq");
    const health = async (service: string) => (await fetch(`http://${shop.address(service)}/health`)).json();

    expect(await health("shipping")).toEqual({
      health: [
        { service: "shipping", status: "OK" },
        { service: "shipping-rabbitmq", status: "err" },
      ],
    });
    expect(await health("queue-master")).toMatchObject({
      health: [{}, { service: "queue-master-rabbitmq", status: "err" }],
    });
  });
});
