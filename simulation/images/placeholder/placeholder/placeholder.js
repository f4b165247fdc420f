/** Answers each request and datagram with a page that says that the image is simulated: node placeholder.js PORT… */
const dgram = require("node:dgram");
const http = require("node:http");

const PAGE =
  `This is the task ${process.env.MESOS_EXECUTOR_ID}.\n` +
  "Its image is simulated: this page takes the place of your application.\n";

for (const port of new Set(process.argv.slice(2))) {
  http
    .createServer((_request, response) => response.setHeader("content-type", "text/plain").end(PAGE))
    .on("error", ({ message }) => console.error(message))
    .listen(Number(port), process.env.STAND_IN_ADDRESS);
  const udp = dgram.createSocket("udp4", (_datagram, client) => udp.send(PAGE, client.port, client.address));
  udp.on("error", ({ message }) => console.error(message)).bind(Number(port), process.env.STAND_IN_ADDRESS);
}
// a service keeps running, also if it could open no port
setInterval(() => undefined, 2 ** 30);
