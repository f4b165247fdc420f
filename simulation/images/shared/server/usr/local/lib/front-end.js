/**
 * The front end's answers, as in the source of version 0.3.12: often 200, whatever the service behind it has answered.
 *
 * @see https://github.com/microservices-demo/front-end/tree/0.3.12/api
 */
const { randomUUID } = require("node:crypto");

/** An error that the real one does not catch, and which ends its process. */
class Crash extends Error {}

/** The pages of the shop. Each lists the socks, which the browser gets from the catalogue. */
const PAGES = [
  "/",
  ...["index", "category", "detail", "basket", "customer-order", "customer-orders"].map(
    (name) => `/${name}.html`,
  ),
];

const PAGE = `<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<title>Socks</title>
<h1>Simulated Sock Shop</h1>
<ul id="socks"></ul>
<script>
  const list = (texts) =>
    document.getElementById("socks").append(
      ...texts.map((text) => Object.assign(document.createElement("li"), { textContent: text })),
    );
  fetch("/catalogue")
    .then((answer) => answer.json())
    .then((socks) => list(socks.map(({ name, price }) => name + ": $" + price)))
    .catch(() => list(["The catalogue does not answer."]));
</script>
</html>
`;

const loggedOut = [500, { message: "User not logged in." }];

/** The session of a browser, which is in session-db; nothing there works without it. */
async function sessionOf({ ask, cookies }) {
  const id = cookies["md.sid"] ?? randomUUID();
  const { status, body } = await ask(`session-db GET /${id}`);
  return { id, customer: status === 200 ? body.customer : undefined };
}

/** The owner of the cart: the session, until somebody logs in. */
async function customerIn(request) {
  const { id, customer } = await sessionOf(request);
  return request.cookies.logged_in === undefined ? id : customer;
}

/** Notes who has logged in. */
async function logIn(request, customer) {
  const session = await sessionOf(request).catch(({ message }) => {
    throw new Crash(`TypeError: Cannot set property 'customerId' of undefined (${message})`);
  });
  await request.ask(`session-db PUT /${session.id}`, { customer });
  await request.ask(`carts GET /carts/${customer}/merge`).catch(({ message }) => console.error(message));
  return { "set-cookie": [`md.sid=${session.id}; Path=/`, `logged_in=${session.id}; Path=/`] };
}

/** Passes on an address or a card, and answers 200 whatever the result is. */
const toUser = (path) => async (request) => {
  const userID = await customerIn(request);
  const { body } = await request.ask(`user POST ${path}`, { ...request.body, userID });
  return [200, body];
};

const FRONT_END = {
  ...Object.fromEntries(PAGES.map((path) => [`GET ${path}`, async () => [200, PAGE]])),
  "GET /catalogue": async ({ ask }) => [200, (await ask("catalogue GET /catalogue")).body],
  "POST /register": async (request) => {
    const { status, body } = await request.ask("user POST /register", request.body);
    return status === 200 ? [200, body, await logIn(request, body.id)] : [500, ""];
  },
  "GET /login": async (request) => {
    const { authorization = "" } = request;
    const answer = await request.ask("user GET /login", undefined, { authorization }).catch(() => undefined);
    if (answer?.status !== 200) return [401, ""];
    return [200, "Cookie is set", await logIn(request, answer.body.user.id)];
  },
  "POST /addresses": toUser("/addresses"),
  "POST /cards": toUser("/cards"),
  "GET /cart": async (request) => {
    const { status, body } = await request.ask(`carts GET /carts/${await customerIn(request)}/items`);
    return [status, body];
  },
  "DELETE /cart": async (request) => {
    const { status } = await request.ask(`carts DELETE /carts/${await customerIn(request)}`);
    return [status, ""];
  },
  "POST /cart": async (request) => {
    if (request.body.id == null) return [500, { message: "Must pass id of item to add" }];
    const customer = await customerIn(request);
    const found = await request.ask(`catalogue GET /catalogue/${request.body.id}`).catch(({ message }) => {
      throw new Crash(`SyntaxError: Unexpected token u in JSON at position 0 (${message})`);
    });
    if (typeof found.body === "string")
      throw new Crash(`SyntaxError: Unexpected token in JSON: ${found.body}`);
    const item = { itemId: found.body.id, unitPrice: found.body.price };
    const { status } = await request.ask(`carts POST /carts/${customer}/items`, item);
    return status === 201 ? [201, ""] : [500, { message: `Unable to add to cart. Status code: ${status}` }];
  },
  "GET /orders": async (request) => {
    if (request.cookies.logged_in === undefined) return loggedOut;
    const { customer } = await sessionOf(request);
    const { status, body } = await request.ask(`orders GET /orders/search/customerId?custId=${customer}`);
    return [201, status === 404 ? [] : body._embedded.customerOrders];
  },
  "POST /orders": async (request) => {
    if (request.cookies.logged_in === undefined) return loggedOut;
    const { customer } = await sessionOf(request);
    const { body } = await request.ask(`user GET /customers/${customer}`);
    // also if the browser has its cookie, but session-db has lost the session
    if (body._links === undefined) throw new Crash("TypeError: Cannot read property 'customer' of undefined");
    const order = { customer, address: body.addresses > 0, card: body.cards > 0 };
    const answer = await request.ask("orders POST /orders", order);
    return [answer.status, answer.body];
  },
};

module.exports = { Crash, FRONT_END };
