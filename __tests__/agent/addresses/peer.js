// A task for tests. It answers TCP and UDP at port 7000 with its name, and connects where its parent asks it to.
const dgram = require("node:dgram");
const net = require("node:net");

const [PORT, SILENCE_MS] = [7000, 2500];
const name = process.argv[2];
const sockets = new Map();

function open(protocol, address) {
  const socket = protocol === "tcp" ? net.connect(PORT, address) : dgram.createSocket("udp4");
  const ended = new Promise((done) => socket.on("error", ({ code }) => done(code)));
  return { socket, ended };
}

/** Requests with the same `key` use the same socket. */
function ask({ protocol, address, key = Symbol("new"), onlyWaits }) {
  if (!sockets.has(key)) sockets.set(key, open(protocol, address));
  const { socket, ended } = sockets.get(key);
  return new Promise((done) => {
    ended.then(done);
    setTimeout(done, SILENCE_MS, "silence");
    if (onlyWaits) return;
    socket.once(protocol === "tcp" ? "data" : "message", (answer) => done(String(answer)));
    if (protocol === "tcp") socket.write("?");
    else socket.send("?", PORT, address, (error) => error && done(error.code));
  });
}

const udp = dgram.createSocket("udp4", (_, { port, address }) => udp.send(name, port, address));
const tcp = net.createServer((socket) =>
  socket.on("data", () => socket.write(name)).on("error", () => socket.destroy()),
);
udp.bind(PORT, () => tcp.listen(PORT, "0.0.0.0", () => process.send("ready")));
process.on("message", async (request) => process.send(await ask(request)));
process.on("disconnect", () => process.exit());
