import { MAX_PRICE, VISIT } from "../../../cli/sock-shop/visit";

/** A customer of a rehearsed shop, who comes back later. */
export class Shopper {
  private cookie = "";
  private item = "";

  constructor(
    private readonly url: string,
    private readonly name: string,
  ) {}

  /** Registers, and places an order. */
  public async visit(): Promise<void> {
    for (const step of VISIT) {
      const answer = await this.ask(step);
      expect({ path: step.path, ok: answer.ok }).toEqual({ path: step.path, ok: true });
      if (!step.picks) continue;
      const socks = (await answer.json()) as { id: string; price: number }[];
      this.item = socks.find(({ price }) => price <= MAX_PRICE)?.id ?? "";
    }
  }

  /** Orders the cart again without a new login, and returns the status of the answer. */
  public async orderAgain(): Promise<number> {
    return (await this.ask({ method: "POST", path: "/orders" })).status;
  }

  /** Logs in again, and counts the orders. If the shop refuses either, its answer is returned instead. */
  public async orders(): Promise<number | string> {
    this.cookie = "";
    const login = await this.ask(VISIT.find(({ path }) => path === "/login") as Step);
    if (!login.ok) return `login: ${login.status}`;
    const orders = await this.ask({ method: "GET", path: "/orders" });
    return orders.ok ? ((await orders.json()) as unknown[]).length : `orders: ${orders.status}`;
  }

  /** The same, repeated until it is as expected or a minute is over: services restart after their databases. */
  public async expectOrders(expected: number): Promise<void> {
    let found: unknown;
    for (const end = Date.now() + 60_000; found !== expected && Date.now() < end;) {
      if (found !== undefined) await new Promise((resolve) => setTimeout(resolve, 1_000));
      found = await this.orders().catch(String);
    }
    expect(found).toBe(expected);
  }

  private async ask({ method, path, query, headers, body }: Step): Promise<Response> {
    const visitor = { name: this.name, item: this.item };
    const answer = await fetch(`${this.url}${path}${query?.(visitor) ?? ""}`, {
      method,
      headers: { "Content-Type": "application/json", Cookie: this.cookie, ...headers?.(visitor) },
      body: body && JSON.stringify(body(visitor)),
    });
    const cookies = answer.headers.getSetCookie().map((cookie) => cookie.split(";")[0]);
    if (cookies.length > 0) this.cookie = cookies.join("; ");
    return answer;
  }
}

type Step = (typeof VISIT)[number];
