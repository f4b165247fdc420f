/**
 * Carries connections between the networks of machines, from inside one of them: node relay.js SOCKET
 *
 * At SOCKET it takes connections from elsewhere, each after a line with its target in this network. Its parent
 * sends it the addresses that belong to tasks of other machines, as `{ "ADDRESS PORT": SOCKET }`; there it listens for them.
 */
const dgram = require("node:dgram");
const net = require("node:net");
const readline = require("node:readline");

const listeners = new Map();

function join(one, other) {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ]) {
    from.setNoDelay?.(true);
    from.pipe(to);
    from.on("error", () => to.destroy()).on("close", () => to.destroy());
  }
}

/** Sends each line of a connection as a datagram, and each answer back as a line, in base64. */
function carryDatagrams(from, address, port) {
  const to = dgram.createSocket("udp4", (answer) => from.write(`${answer.toString("base64")}\n`));
  // nothing listens there yet
  to.on("error", () => undefined);
  from.on("close", () => to.close());
  readline
    .createInterface({ input: from })
    .on("error", () => from.destroy())
    .on("line", (line) => from.destroyed || to.send(Buffer.from(line, "base64"), port, address));
}

/** A connection from elsewhere. */
function enter(from) {
  from.on("error", () => from.destroy());
  from.once("data", (data) => {
    const end = data.indexOf("\n");
    const [address, port, protocol] = data.subarray(0, end).toString().split(" ");
    from.unshift(data.subarray(end + 1));
    if (protocol === "udp") carryDatagrams(from, address, Number(port));
    else join(from, net.connect({ port: Number(port), host: address }));
  });
}

function listen(target, socket) {
  const [address, port] = target.split(" ");
  const server = net.createServer((from) => {
    const to = net.connect(socket);
    to.write(`${target}\n`);
    join(from, to);
  });
  // an address whose task has moved here in the meantime
  server.on("error", () => listeners.delete(target));
  listeners.set(target, server.listen(Number(port), address));
}

/** Passes DNS queries over UDP to the parent, which sends the same message back with its answer. */
function takeQueries(server) {
  const socket = dgram.createSocket("udp4", (query, { port, address }) =>
    process.send({ dns: query.toString("base64"), server, port, address }),
  );
  socket.on("error", () => undefined).bind(53, server);
  return [server, socket];
}

/** The name servers of tasks in images, without an application and with one. */
const nameServers = new Map(["169.254.1.1", "127.0.0.11"].map(takeQueries));

process.on("message", (targets) => {
  const { dns, port, address } = targets;
  if (dns !== undefined)
    return nameServers.get(targets.server).send(Buffer.from(dns, "base64"), port, address);
  for (const [target, server] of listeners) {
    if (target in targets) continue;
    server.close();
    listeners.delete(target);
  }
  for (const [target, socket] of Object.entries(targets)) if (!listeners.has(target)) listen(target, socket);
});
process.on("disconnect", () => process.exit());
net.createServer(enter).listen(process.argv[2], () => process.send("ready"));
