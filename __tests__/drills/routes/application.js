/**
 * A web application as unkind as a real one: it needs seconds to start, and ends at once on SIGTERM.
 *
 * `/rows` adds a row to the database and returns their number, and `/fail` fails. Every other path returns the version and what the router has added.
 */
const http = require("node:http");
const net = require("node:net");

const { VERSION, PORT, DATABASE } = process.env;
const [START_MS, LONGEST_MS] = [2000, 400];

/** A message of PostgreSQL's protocol. */
function message(type, text) {
  const length = Buffer.alloc(4);
  length.writeInt32BE(Buffer.byteLength(text) + 4);
  return Buffer.concat([Buffer.from(type), length, Buffer.from(text)]);
}

function addRow(response) {
  const sql =
    "CREATE TABLE IF NOT EXISTS t (n int); INSERT INTO t VALUES (1); SELECT 'rows=' || count(*) || '.' FROM t";
  const socket = net.connect(5432, DATABASE);
  let answer = "";
  socket.write(
    Buffer.concat([message("", "\0\x03\0\0user\0postgres\0\0"), message("Q", `${sql}\0`), message("X", "")]),
  );
  socket.on("data", (data) => (answer += data.toString("latin1")));
  socket.on("error", (error) => (answer = error.message));
  socket.on("close", () => response.end(/rows=\d+/.exec(answer)?.[0] ?? JSON.stringify(answer)));
}

const server = http.createServer((request, response) => {
  const { url, headers } = request;
  if (VERSION === "bad") return void response.writeHead(500).end("bad");
  if (url === "/health") return void response.end("healthy");
  if (VERSION === "flaky" && Math.random() < 0.2) return void response.writeHead(500).end("flaky");
  if (url.startsWith("/fail")) return void response.writeHead(500).end("failed");
  if (url === "/rows") return addRow(response);
  const answer = () =>
    response.end(`${VERSION} ${headers["x-forwarded-proto"]} ${headers["x-forwarded-for"]}`);
  request.resume().on("end", () => setTimeout(answer, Math.random() * LONGEST_MS));
});
setTimeout(() => server.listen(Number(PORT)), START_MS);
