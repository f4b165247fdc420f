// A mail server and a web server that accept everything: inbox.js ADDRESS MAIL_PORT WEB_PORT
// Prints a line of JSON with the ports at which they listen, and then one for each message.
const { once } = require("node:events");
const http = require("node:http");
const net = require("node:net");
const { createInterface } = require("node:readline");
const { text } = require("node:stream/consumers");

const [address, mailPort, webPort] = process.argv.slice(2);

const ANSWERS = { EHLO: "250-inbox\r\n250 AUTH PLAIN", AUTH: "235 ok", DATA: "354 go on", QUIT: "221 bye" };

const print = (value) => process.stdout.write(`${JSON.stringify(value)}\n`);

/** Undoes quoted-printable, for texts in ASCII. */
const decoded = (mail) =>
  mail.replace(/=\n/g, "").replace(/=([0-9A-F]{2})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));

const mail = net.createServer((socket) => {
  let lines;
  const answer = (line) => socket.write(`${line}\r\n`);
  socket.on("error", () => socket.destroy());
  answer("220 inbox");
  const input = createInterface({ input: socket, crlfDelay: Infinity });
  input.on("error", () => socket.destroy());
  input.on("line", (line) => {
    if (lines !== undefined && line !== ".") return lines.push(line);
    if (lines !== undefined) print({ to: "mail", text: decoded(lines.join("\n")) });
    lines = line === "DATA" ? [] : undefined;
    const [command, , login] = line.split(" ");
    if (command === "AUTH") print({ to: "login", text: Buffer.from(login, "base64").toString() });
    answer(ANSWERS[command] ?? "250 ok");
  });
});

const web = http.createServer(async (request, response) => {
  const body = await text(request).catch(() => undefined);
  const isRefused = request.url.startsWith("/refused");
  if (body !== undefined && !isRefused) print({ to: request.url, text: body });
  // Slack's answer
  response.writeHead(isRefused ? 403 : 200).end("ok");
});

Promise.all([
  once(mail.listen(Number(mailPort), address), "listening"),
  once(web.listen(Number(webPort), address), "listening"),
]).then(() => print({ mailPort: mail.address().port, webPort: web.address().port }));
