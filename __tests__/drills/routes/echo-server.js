/** A gRPC server without packages, which ends at once on SIGTERM. `Say` answers with the version, and every other method echoes. */
const http2 = require("node:http2");

const { VERSION, PORT } = process.env;
const [START_MS, LONGEST_MS] = [2000, 400];

/** A message has a flag for compression, and its length. */
function framed(text) {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(Buffer.byteLength(text), 1);
  return Buffer.concat([head, Buffer.from(text)]);
}

const server = http2.createServer((request, response) => {
  response.setHeader("content-type", "application/grpc");
  response.addTrailers({ "grpc-status": "0", version: VERSION });
  if (!request.url.endsWith("/Say")) return void request.pipe(response);
  request
    .resume()
    .on("end", () => setTimeout(() => response.end(framed(VERSION)), Math.random() * LONGEST_MS));
});
setTimeout(() => server.listen(Number(PORT)), START_MS);
