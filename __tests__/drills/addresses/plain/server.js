// Answers HTTP and UDP with its version.
const { VERSION, PORT = 3000 } = process.env;

require("node:http")
  .createServer((_, reply) => reply.end(VERSION))
  .listen(PORT);
const udp = require("node:dgram").createSocket("udp4");
udp.on("message", (_, { port, address }) => udp.send(VERSION, port, address)).bind(PORT);
