/** Answers each request and datagram with a page that says that the image is simulated: node placeholder.js PORT[/udp]… */
const dgram = require("node:dgram");
const http = require("node:http");

const PAGE =
  `This is the task ${process.env.MESOS_EXECUTOR_ID}.\n` +
  "Its image is simulated: this page takes the place of your application.\n";

function serveTcp(port) {
  const server = http.createServer((_, response) =>
    response.setHeader("content-type", "text/plain").end(PAGE),
  );
  return server.listen(port, process.env.STAND_IN_ADDRESS);
}

/** An agent cannot see the clients of UDP, so it waits for the whole drain time before it stops such a task. */
function serveUdp(port) {
  const udp = dgram.createSocket("udp4", (_datagram, client) => udp.send(PAGE, client.port, client.address));
  return udp.bind(port, process.env.STAND_IN_ADDRESS);
}

for (const word of process.argv.slice(2)) {
  const serve = word.endsWith("/udp") ? serveUdp : serveTcp;
  serve(parseInt(word)).on("error", ({ message }) => console.error(message));
}
// a service keeps running, also if it could open no port
setInterval(() => undefined, 2 ** 30);
