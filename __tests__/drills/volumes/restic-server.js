// A server for restic that keeps one repository in memory, on the port in its argument.
// https://restic.readthedocs.io/en/stable/100_references.html#rest-backend
const { createServer } = require("node:http");
const { buffer } = require("node:stream/consumers");

const files = new Map();

function list(folder, response) {
  const found = [...files].filter(([path]) => path.startsWith(folder));
  response.setHeader("Content-Type", "application/vnd.x.restic.rest.v2");
  response.end(
    JSON.stringify(found.map(([path, { length }]) => ({ name: path.slice(folder.length), size: length }))),
  );
}

function send(file, range, response) {
  const [, first = 0, last] = /^bytes=(\d+)-(\d+)?$/.exec(range) ?? [];
  const part = file.subarray(Number(first), last === undefined ? undefined : Number(last) + 1);
  response.writeHead(range === undefined ? 200 : 206, { "Content-Length": part.length }).end(part);
}

async function answer(request, response) {
  const { method, url, headers } = request;
  if (method === "POST") files.set(url, await buffer(request));
  else if (method === "DELETE") files.delete(url);
  else if (url.endsWith("/")) return list(url, response);
  else if (files.has(url)) return send(files.get(url), headers.range, response);
  else response.statusCode = 404;
  response.end();
}

createServer((request, response) => answer(request, response).catch(() => response.destroy())).listen(
  Number(process.argv.at(-1)),
);
