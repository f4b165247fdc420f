/** Runs a service of Sock Shop: node serve.js PORT SERVICE [NAME=HOST:PORT...] */
const http = require("node:http");
const { createService, prepareService } = require("./service");

const [, , port, service, ...links] = process.argv;
const hosts = new Map(links.map((link) => link.split("=")));
const address = process.env.STAND_IN_ADDRESS;
const server = createService(service, hosts).on("crash", () => process.exit(1));
prepareService(service, hosts).then(
  () => server.listen(Number(port), address),
  ({ message }) => {
    console.error(message);
    process.exit(1);
  },
);

// The edge router's API answers anyone who reaches it. An agent of a rehearsal would answer for all machines.
const [host, apiPort] = (hosts.get("api") ?? "").split(":");
if (apiPort !== undefined && address === undefined) {
  http.createServer((_request, response) => response.end("{}")).listen(Number(apiPort), host || undefined);
}
