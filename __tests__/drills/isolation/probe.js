// The program of every task. It answers with its name, and tries all targets in the file `plan` of its sandbox, round after round.
//
// A target is `KIND HOST PORT`. Each round adds a line to the file `rounds`: see `Round` in sandboxes.ts.
const dgram = require("node:dgram");
const dns = require("node:dns");
const fs = require("node:fs");
const http = require("node:http");
const net = require("node:net");
const os = require("node:os");
const { setTimeout: sleep } = require("node:timers/promises");

const { NAME, PORTS, MESOS_SANDBOX } = process.env;
const ANSWER = `probe ${NAME} ${Math.random()}\n`;
/** Linux repeats a dropped first packet after a second. The first connection of a task may need several repeats. */
const [ROUND_MS, FIRST_MS, PAUSE_MS, STEP_MS] = [2500, 20_000, 5000, 250];
/** Asks for the address of the name `leader`. Other tasks answer whatever they get. */
const QUERY = Buffer.from("000101000001000000000000066c65616465720000010001", "hex");

const isOnAgent = "weave" in os.networkInterfaces();
const held = new Map();

/** Each kind of target calls `done` with what has answered, and returns a function that closes it. */
const KINDS = {
  // a port of a machine
  connect(host, port, done) {
    const socket = open(host, port, done).on("connect", () => done("machine"));
    return () => socket.destroy();
  },
  tcp(host, port, done) {
    const socket = ask(open(host, port, done), done);
    return () => socket.destroy();
  },
  // the same connection in each round
  held(host, port, done) {
    const key = `${host} ${port}`;
    if (!held.has(key)) held.set(key, open(host, port, done));
    ask(held.get(key), done);
    return () => held.get(key).removeAllListeners("data");
  },
  udp: (host, port, done) => send(host, port, done, () => undefined),
  // A UDP port that never answers counts as reached once the packet has left the task.
  send: (host, port, done) => send(host, port, done, () => done("machine")),
};

function open(host, port, done) {
  const link = isOnAgent ? "weave" : "eth0";
  return net.connect(port, host.startsWith("fe80:") ? `${host}%${link}` : host).on("error", () => done());
}

function ask(socket, done) {
  socket.write("GET / HTTP/1.1\r\nHost: probe\r\n\r\n");
  return socket.on("data", (data) => done(nameIn(data)));
}

function send(host, port, done, sent) {
  const socket = dgram.createSocket("udp4").on("error", () => done());
  socket.on("message", (data) => done(nameIn(data)));
  socket.send(QUERY, port, host, (error) => (error ? done() : sent()));
  return () => socket.close();
}

function nameIn(data) {
  return data.includes(ANSWER) ? "itself" : (/probe (\S+) /.exec(data.toString())?.[1] ?? "machine");
}

/** Returns the answers that have come after `ms`, or as soon as all have. */
async function attempt(targets, ms) {
  const answers = {};
  const closers = [];
  const ends = targets.map((target) => {
    const [kind, host, port] = target.split(" ");
    const ended = new Promise((done) => closers.push(KINDS[kind](host, Number(port), done)));
    return ended.then((answer) => (answers[target] = answer));
  });
  await Promise.race([Promise.all(ends), pause(ms)]);
  for (const close of closers) close();
  return { ...answers };
}

/** Waits in small steps. On a busy machine, one timer would end before this process has read the answers that are there. */
async function pause(ms) {
  for (let waited = 0; waited < ms; waited += STEP_MS) await sleep(STEP_MS);
}

async function round(plan, targets, ms) {
  const began = Date.now();
  const answers = await attempt(targets, ms);
  const addresses = isOnAgent ? [] : os.networkInterfaces().eth0.map(({ address }) => address);
  const line = JSON.stringify({ service: NAME, plan, began, answers, addresses });
  fs.appendFileSync(`${MESOS_SANDBOX}/rounds`, `${line}\n`);
}

function readPlan() {
  const file = `${MESOS_SANDBOX}/plan`;
  return fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, "utf8")) : { id: "none", targets: [] };
}

/** Its first packets go to its agent, which is its name server, and to both ports of `db`, once that runs. */
async function begin() {
  const [agent] = dns.getServers();
  void round("first", [`connect ${agent} 22`, `connect ${agent} 5051`], ROUND_MS);
  // The fixed address exists before any replica does.
  await addressOf("tasks.db");
  const db = await addressOf("db");
  for (const port of [7001, 7002]) void round("first", [`tcp ${db} ${port}`], FIRST_MS);
}

function addressOf(name) {
  return dns.promises.lookup(`${name}.mesos-executeinstance.weave.local`, 4).then(
    ({ address }) => address,
    () => sleep(500).then(() => addressOf(name)),
  );
}

function listen() {
  const ports = PORTS.split(" ").map(Number);
  for (const port of ports)
    http.createServer({ keepAliveTimeout: 0 }, (_, response) => response.end(ANSWER)).listen(port);
  // An answer must come from the address that was asked.
  for (const own of Object.values(os.networkInterfaces()).flat()) {
    if (own.family !== "IPv4") continue;
    const socket = dgram.createSocket("udp4");
    socket.on("message", (_, { port, address }) => socket.send(ANSWER, port, address, () => undefined));
    socket.bind(ports[0], own.address);
  }
}

async function follow() {
  for (;;) {
    const { id, targets } = readPlan();
    await round(id, targets, ROUND_MS);
    const end = Date.now() + PAUSE_MS;
    while (Date.now() < end && readPlan().id === id) await sleep(500);
  }
}

void begin();
listen();
void follow();
