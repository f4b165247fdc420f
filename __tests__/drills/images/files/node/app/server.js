"use strict";
// Answers with the user, its home and the largest heap, or with the exit code of a ping.
const { spawnSync } = require("node:child_process");
const { createServer } = require("node:http");
const { getHeapStatistics } = require("node:v8");

createServer(({ url }, response) => {
  const heapMiB = getHeapStatistics().heap_size_limit >> 20;
  const facts = { uid: process.getuid(), home: process.env.HOME, heapMiB };
  const ping = () => spawnSync("ping", ["-c", "1", "-W", "2", "127.0.0.1"], { encoding: "utf8" });
  response.end(JSON.stringify(url === "/ping" ? { code: ping().status } : facts));
}).listen(Number(process.env.PORT));
