// Opens sockets in the network in which it runs, and passes them to its parent: see private-network.ts.
const dgram = require("node:dgram");
const net = require("node:net");

process.on("message", ({ id, listen, connect, bind }) => {
  const socket = bind
    ? dgram.createSocket("udp4").bind(bind)
    : listen
      ? net.createServer().listen(listen)
      : net.connect(connect);
  socket.once("error", ({ message }) => process.send({ id, problem: message }));
  socket.once("connect", () => process.send({ id }, socket));
  socket.once("listening", () => process.send({ id }, socket, () => socket.close()));
});
process.send({ id: 0 });
