/**
 * Carries connections into the network of a machine, and DNS queries out of it: node relay.js SOCKET
 *
 * At SOCKET it takes connections from elsewhere, each after a line with its target in this network.
 */
const dgram = require("node:dgram");
const net = require("node:net");
const readline = require("node:readline");

/** Time limit for a connection to open, in milliseconds. Nothing refuses one to a task that has ended. */
const CONNECT_MS = 3000;

function join(one, other) {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ]) {
    from.setNoDelay?.(true);
    from.pipe(to);
    from.on("error", () => to.destroy()).on("close", () => to.destroySoon());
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
    else if (protocol === "probe") probe(from, connect(address, Number(port)));
    else join(from, connect(address, Number(port)));
  });
}

/** Answers with a line if a connection opens, and closes both. */
function probe(from, to) {
  to.on("error", () => undefined).on("close", () => from.end());
  to.on("connect", () => from.write("open\n", () => to.destroy()));
}

function connect(host, port) {
  const socket = net.connect({ host, port, timeout: CONNECT_MS }, () => socket.setTimeout(0));
  return socket.on("timeout", () => socket.destroy());
}

/** Passes DNS queries over UDP to the parent, which sends the same message back with its answer. */
function takeQueries(server) {
  const socket = dgram.createSocket("udp4", (query, { port, address }) =>
    process.send({ dns: query.toString("base64"), server, port, address }),
  );
  socket.on("error", () => undefined).bind(53, server);
  return [server, socket];
}

let nameServers;

// The first message has the addresses of the name servers, and all others have answers.
process.on("message", ({ servers, server, dns, port, address }) => {
  if (servers !== undefined) nameServers = new Map(servers.map(takeQueries));
  else nameServers.get(server).send(Buffer.from(dns, "base64"), port, address);
});
process.on("disconnect", () => process.exit());
net.createServer(enter).listen(process.argv[2], () => process.send("ready"));
