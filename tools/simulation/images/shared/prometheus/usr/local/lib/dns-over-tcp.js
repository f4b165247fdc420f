/** Answers DNS queries over UDP with the answers that the same server gives over TCP. */
const dgram = require("node:dgram");
const net = require("node:net");

const [ADDRESS, PORT] = ["127.0.0.1", 53];

const server = dgram.createSocket("udp4");
server.on("message", (query, { address, port }) => {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(query.length);
  let answer = Buffer.alloc(0);
  const socket = net.connect(PORT, ADDRESS, () => socket.write(Buffer.concat([length, query])));
  socket.on("error", ({ message }) => console.error(`DNS: ${message}`));
  socket.on("data", (data) => {
    answer = Buffer.concat([answer, data]);
    if (answer.length < 2 || answer.length < 2 + answer.readUInt16BE(0)) return;
    server.send(answer.subarray(2), port, address);
    socket.end();
  });
});
server.on("error", ({ message }) => console.error(`DNS: ${message}`));
server.bind(PORT, ADDRESS);
