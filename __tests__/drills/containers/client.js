// Sends a line from an address of this network, and prints the first answer, or nothing after three seconds.
// Usage: node client.js tcp|udp SOURCE ADDRESS PORT LINE
const dgram = require("node:dgram");
const net = require("node:net");

const [protocol, source, host, port, line] = process.argv.slice(2);
const end = (answer = "") => process.stdout.write(answer, () => process.exit());

setTimeout(end, 3000);
if (protocol === "udp") {
  const socket = dgram.createSocket("udp4").on("message", (answer) => end(answer));
  socket.bind(0, source, () => socket.send(line, Number(port), host));
} else {
  const socket = net.connect({ host, port: Number(port), localAddress: source });
  socket.on("data", end).on("error", () => end());
  socket.write(`${line}\r\n`);
}
