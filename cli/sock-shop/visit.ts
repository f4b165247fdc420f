import { parsed } from "../../lib/contracts/attempt";

/** State of one customer during a visit. */
export interface Basket {
  /** Unique name: orders of the same customer would share a basket, and large orders are declined. */
  readonly name: string;
  /** Id of the item to buy. */
  readonly item: string;
}

export interface VisitRequest {
  readonly method: "GET" | "POST" | "DELETE";
  readonly path: string;
  /** Query string, appended to the path. */
  readonly query?: (basket: Basket) => string;
  readonly headers?: (basket: Basket) => Readonly<Record<string, string>>;
  /** Sent as JSON. */
  readonly body?: (basket: Basket) => unknown;
  /** Whether the response lists the items to choose from. The visit ends there if none can be bought. */
  readonly picks?: boolean;
}

const PASSWORD = "socks";

/**
 * A visit to Sock Shop, from the home page to the order, which comes last. These are the requests of its authors' load test, by a
 * new customer each time.
 *
 * @see https://github.com/microservices-demo/load-test/blob/master/locustfile.py
 */
export const VISIT: readonly VisitRequest[] = [
  { method: "GET", path: "/" },
  {
    method: "POST",
    path: "/register",
    body: ({ name }) => ({ username: name, password: PASSWORD, email: `${name}@example.com` }),
  },
  {
    method: "POST",
    path: "/addresses",
    body: () => ({
      number: "1",
      street: "Load Street",
      city: "Test",
      postcode: "1000",
      country: "Nowhere",
    }),
  },
  {
    method: "POST",
    path: "/cards",
    body: () => ({ longNum: "4111111111111111", expires: "12/39", ccv: "123" }),
  },
  {
    method: "GET",
    path: "/login",
    headers: ({ name }) => ({
      Authorization: `Basic ${Buffer.from(`${name}:${PASSWORD}`).toString("base64")}`,
    }),
  },
  { method: "GET", path: "/category.html" },
  { method: "GET", path: "/catalogue", picks: true },
  { method: "GET", path: "/detail.html", query: ({ item }) => `?id=${item}` },
  { method: "DELETE", path: "/cart" },
  { method: "POST", path: "/cart", body: ({ item }) => ({ id: item, quantity: 1 }) },
  { method: "GET", path: "/basket.html" },
  { method: "POST", path: "/orders", body: () => ({}) },
];

/**
 * The most a pair of socks may cost, in dollars: the service payment declines orders above $100, and shipping is $4.99.
 *
 * @see https://github.com/microservices-demo/payment/blob/0.4.3/cmd/paymentsvc/main.go
 * @see https://github.com/microservices-demo/orders/blob/0.4.7/src/main/java/works/weave/socks/orders/controllers/OrdersController.java
 */
export const MAX_PRICE = 95;

/** The fields of a catalogue item that are used here. */
interface Item {
  readonly id?: unknown;
  readonly price?: unknown;
}

/** The id of one of the items of a catalogue that can be paid for; empty if there is none. */
export function pickItem(catalogue: string, number: number): string {
  // The front end also passes an error on with status 200.
  const all = parsed<Item[]>(catalogue);
  const items = (Array.isArray(all) ? all : []).filter(
    ({ price }) => typeof price === "number" && price <= MAX_PRICE,
  );
  const { id } = items[number % items.length] ?? {};
  return typeof id === "string" ? id : "";
}
