/**
 * The responses of Sock Shop's services to each other, to the load tests and to `sock-shop health`, by
 * their source at the versions that are deployed: https://github.com/microservices-demo
 *
 * A route takes the request and returns [status, body]; it throws if a service it asks is unreachable, which answers 500.
 */
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const { FRONT_END } = require("./front-end");

/** In the order of the real catalogue. */
const SOCKS = [
  ["03fef6ac-1896-4ce8-bd69-b798f85c6e0b", "Holy", 99.99],
  ["3395a43e-2d88-40de-b95f-e00e1502085b", "Colourful", 18],
  ["510a0d7e-8e83-4193-b483-e27e09ddc34d", "SuperSport XL", 15],
  ["808a2de1-1aaa-4c25-a9b9-6612e8f29a38", "Crossed", 17.32],
  ["a0a4f044-b040-410d-8ead-4de0446aec7e", "Nerd leg", 7.99],
].map(([id, name, price]) => ({ id, name, price, count: 100 }));

/** In dollars. */
const SHIPPING_COST = 4.99;
const MOST_AUTHORISED = 100;

const isOk = ({ status }) => status < 300;
const notFound = [404, { error: "not found", status_code: 404 }];

const CATALOGUE = {
  "GET /catalogue": async ({ ask }) => {
    const database = await ask("catalogue-db GET /").catch(() => ({ status: 500 }));
    return isOk(database) ? [200, SOCKS] : [500, { error: "database connection error", status_code: 500 }];
  },
  // without its database it finds no sock either
  "GET /catalogue/:id": async ({ ask, id }) => {
    const database = await ask("catalogue-db GET /").catch(() => ({ status: 500 }));
    const sock = SOCKS.find((one) => one.id === id);
    return isOk(database) && sock !== undefined ? [200, sock] : notFound;
  },
};

const idOf = (username) => createHash("sha1").update(username).digest("hex").slice(0, 24);

/** Its database comes with customers, of which the load test on the cluster is one. */
const KNOWN = { id: idOf("user"), password: "password", addresses: 1, cards: 1 };

/** Keys in its database: that its unique index is there, and a name that was registered twice without one. */
const [INDEX, DUPLICATE] = ["unique-index", "duplicate"];

const has = async (ask, key) => isOk(await ask(`user-db GET /${key}`));

/** Before it takes requests, it creates the unique index of customers, once its database answers. */
async function prepareUser(ask) {
  while (!isOk(await ask("user-db GET /").catch(() => ({ status: 500 })))) await sleep(1000);
  if (await has(ask, DUPLICATE)) throw new Error("E11000 duplicate key error collection: users.customers");
  await ask(`user-db PUT /${INDEX}`, true);
}

async function customerOf(ask, id) {
  const { status, body } = await ask(`user-db GET /${id}`);
  if (isOk({ status })) return body;
  return id === KNOWN.id ? KNOWN : undefined;
}

/** Adds an address or a card to the customer that the body names. */
const adds =
  (what) =>
  async ({ ask, body }) => {
    const customer = await customerOf(ask, body.userID);
    if (customer === undefined) return [500, { error: "Invalid Id Hex", status_code: 500 }];
    await ask(`user-db PUT /${customer.id}`, { ...customer, [what]: customer[what] + 1 });
    return [200, { id: `${what}-${customer.id}` }];
  };

const USER = {
  "POST /register": async ({ ask, body: { username, password } }) => {
    const id = idOf(username);
    if ((await customerOf(ask, id)) !== undefined) {
      if (await has(ask, INDEX)) return [500, { error: "duplicate key", status_code: 500 }];
      await ask(`user-db PUT /${DUPLICATE}`, username);
    }
    await ask(`user-db PUT /${id}`, { id, password, addresses: 0, cards: 0 });
    return [200, { id }];
  },
  "GET /login": async ({ ask, authorization = "" }) => {
    const [username, password] = Buffer.from(authorization.replace("Basic ", ""), "base64")
      .toString()
      .split(":");
    const customer = await customerOf(ask, idOf(username));
    if (customer === undefined) return [500, { error: "not found", status_code: 500 }];
    if (customer.password !== password) return [401, { error: "Unauthorized", status_code: 401 }];
    return [200, { user: { id: customer.id } }];
  },
  "GET /customers/:id": async ({ ask, id }) => {
    const customer = await customerOf(ask, id);
    if (customer === undefined) return [500, { error: "not found", status_code: 500 }];
    return [200, { ...customer, _links: { customer: { href: `/customers/${id}` } } }];
  },
  "POST /addresses": adds("addresses"),
  "POST /cards": adds("cards"),
};

async function itemsOf(ask, customer) {
  const { status, body } = await ask(`carts-db GET /${customer}`);
  return isOk({ status }) ? body : [];
}

const CARTS = {
  "GET /carts/:id/items": async ({ ask, id }) => [200, await itemsOf(ask, id)],
  "POST /carts/:id/items": async ({ ask, id, body }) => {
    const items = await itemsOf(ask, id);
    const known = items.find(({ itemId }) => itemId === body.itemId);
    if (known === undefined) items.push({ unitPrice: 0, ...body, quantity: 1 });
    else known.quantity += 1;
    await ask(`carts-db PUT /${id}`, items);
    return [201, body];
  },
  "DELETE /carts/:id": async ({ ask, id }) => {
    await ask(`carts-db DELETE /${id}`);
    return [202, ""];
  },
  // what a visitor has put into it before logging in is not bought by anyone here
  "GET /carts/:id/merge": async ({ ask, id }) => {
    await itemsOf(ask, id);
    return [202, ""];
  },
};

const ORDERS = {
  "POST /orders": async ({ ask, body: { customer, address, card } }) => {
    if (!address || !card)
      return notAcceptable("Invalid order request. Order requires customer, address, card and items.");
    await expectOk(ask(`user GET /customers/${customer}`));
    const items = await expectOk(ask(`carts GET /carts/${customer}/items`));
    const amount = items.reduce((sum, { unitPrice, quantity }) => sum + unitPrice * quantity, SHIPPING_COST);
    const { authorised } = await expectOk(ask("payment POST /paymentAuth", { amount }));
    if (!authorised) return notAcceptable("Payment declined");
    await expectOk(ask("shipping POST /shipping", { name: customer }));
    const order = { id: `order-${Date.now()}`, customerId: customer, items, total: amount };
    const earlier = await ordersOf(ask, customer);
    await expectOk(ask(`orders-db PUT /${customer}`, [...earlier, order]));
    return [201, order];
  },
  "GET /orders/search/customerId": async ({ ask, query }) => {
    const orders = await ordersOf(ask, query.get("custId"));
    return orders.length === 0 ? notFound : [200, { _embedded: { customerOrders: orders } }];
  },
};

const notAcceptable = (message) => [406, { status: 406, error: "Not Acceptable", message }];

async function ordersOf(ask, customer) {
  const { status, body } = await ask(`orders-db GET /${customer}`);
  return isOk({ status }) ? body : [];
}

async function expectOk(answer) {
  const { status, body } = await answer;
  if (!isOk({ status })) throw new Error(`answered ${status} ${JSON.stringify(body)}`);
  return body;
}

const PAYMENT = {
  "POST /paymentAuth": async ({ body: { amount } }) => {
    if (!(amount > 0)) return [500, { error: "Invalid payment amount", status_code: 500 }];
    if (amount <= MOST_AUTHORISED) return [200, { authorised: true, message: "Payment authorised" }];
    return [200, { authorised: false, message: "Payment declined: amount exceeds 100.00" }];
  },
};

const SHIPPING = {
  // it takes the order also when the queue does not take the shipment
  "POST /shipping": async ({ ask, body }) => {
    await ask("rabbitmq PUT /shipping-task", body).catch(({ message }) => console.error(message));
    return [201, body];
  },
};

/** A database, or the message queue: keeps what it is given, by key. If its image names a folder, a journal there has all changes. */
function store() {
  const { STAND_IN_DATA: folder } = process.env;
  const journal = folder && `${folder}/journal`;
  const lines = journal && fs.existsSync(journal) ? fs.readFileSync(journal, "utf8").split("\n") : [];
  const kept = new Map(lines.slice(0, -1).map((line) => JSON.parse(line)));
  const set = (...change) => {
    if (journal) fs.appendFileSync(journal, `${JSON.stringify(change)}\n`);
    kept.set(...change);
    return [200, ""];
  };
  return {
    "GET /": async () => [200, "well\n"],
    "GET /:id": async ({ id }) => (kept.get(id) === undefined ? notFound : [200, kept.get(id)]),
    "PUT /:id": async ({ id, body }) => set(id, body),
    "DELETE /:id": async ({ id }) => (kept.get(id) === undefined ? [404, ""] : set(id)),
  };
}

/** Takes the place of Prometheus and its exporter on computers without them. */
const notInstalled = async () => [200, "Install Prometheus on this computer, and start the rehearsal again."];

/**
 * `GET /health` of a service answers 200 in any case: its body names the service and the store it needs. Without that store, some
 * services answer late.
 */
const health = (service, store, { name = store, lateSec = 0 } = {}) => ({
  "GET /health": async ({ ask }) => {
    const parts = [{ service, status: "OK" }];
    if (store !== undefined) {
      const status = await ask(`${store} GET /`).then(
        () => "OK",
        () => sleep(lateSec * 1000, "err"),
      );
      parts.push({ service: name, status });
    }
    return [200, { health: parts }];
  },
});

const SERVICES = {
  "front-end": FRONT_END,
  catalogue: { ...CATALOGUE, ...health("catalogue", "catalogue-db") },
  user: { ...USER, ...health("user", "user-db", { lateSec: 6 }) },
  carts: { ...CARTS, ...health("carts", "carts-db", { lateSec: 10 }) },
  orders: { ...ORDERS, ...health("orders", "orders-db", { lateSec: 10 }) },
  payment: { ...PAYMENT, ...health("payment") },
  shipping: { ...SHIPPING, ...health("shipping", "rabbitmq", { name: "shipping-rabbitmq" }) },
  monitoring: {
    "GET /": notInstalled,
    "GET /-/ready": notInstalled,
    "GET /-/healthy": notInstalled,
    "GET /consoles/services.html": notInstalled,
  },
  "queue-master": health("queue-master", "rabbitmq", { name: "queue-master-rabbitmq" }),
};

/** The handlers of each service, by "METHOD /path". A service that is not listed is a store. */
const routesOf = (service) => SERVICES[service] ?? store();

/** Prepares a service for its first request. If this fails, the service does not start. */
const prepare = async (service, ask) => service === "user" && prepareUser(ask);

module.exports = { prepare, routesOf };
