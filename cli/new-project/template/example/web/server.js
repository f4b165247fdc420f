const { createServer } = require("node:http");
const { createTable, pool } = require("./database");

const TITLE = "Notes";
const PORT = Number(process.env.PORT ?? 3000);
const MAX_BYTES = 10_000;

/** GET / lists the notes, and POST / adds one: curl --data text=hello URL */
async function answer(request, response) {
  const { pathname } = new URL(request.url, "http://localhost");
  // It does not ask the database: the cluster restarts unhealthy replicas, which would not bring a database back.
  if (pathname === "/health") return response.end("ok\n");
  if (pathname !== "/") return response.writeHead(404).end("not found\n");
  await createTable();
  if (request.method === "POST") {
    if (!(request.headers["content-length"] <= MAX_BYTES)) return response.writeHead(413).end("too long\n");
    const text = new URLSearchParams(Buffer.concat(await request.toArray()).toString()).get("text");
    if (!text) return response.writeHead(400).end("the field 'text' is missing\n");
    await pool.query("INSERT INTO notes (text) VALUES ($1)", [text]);
    return response.writeHead(303, { location: "/" }).end("saved\n");
  }
  const { rows } = await pool.query("SELECT text FROM notes ORDER BY id DESC LIMIT 100");
  response.writeHead(200, { "content-type": "text/html; charset=utf-8" }).end(page(rows));
}

function page(notes) {
  const escape = (text) => text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  return `<!doctype html>
<title>${TITLE}</title>
<h1>${TITLE}</h1>
<form method="post"><input name="text" aria-label="Note" required> <button>Add</button></form>
${notes.map(({ text }) => `<p>${escape(text)}</p>\n`).join("")}`;
}

const server = createServer((request, response) => {
  answer(request, response).catch((error) => {
    console.error(`${request.method} ${request.url}: ${error.message}`);
    response.writeHead(500).end("something went wrong\n");
  });
});

server.listen(PORT, () => console.log(`listening on port ${PORT}`));
// An update ends the old replica with SIGTERM. It answers its open requests first.
process.once("SIGTERM", () => server.close(() => pool.end()));
