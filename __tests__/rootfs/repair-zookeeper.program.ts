import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";

const DATA = "var/lib/zookeeper/version-2";

/** The beginning of a log of ZooKeeper 3.8.0. */
const HEADER = Buffer.from("5a4b4c47000000020000000000000000", "hex");
const TRANSACTION = Buffer.from("000000000a1d0ca100000030010000c588f0", "hex");
const PADDING = Buffer.alloc(1 << 20);

let sandbox: NodeSandbox;
beforeEach(() => void (sandbox = new NodeSandbox("master", "host")));
afterEach(() => sandbox.remove());

it("removes only the logs without any part of a transaction", async () => {
  const empty = {
    "log.a": [],
    "log.b": [HEADER.subarray(0, 7)],
    "log.c": [PADDING],
    "log.d": [HEADER, PADDING],
  };
  const kept = { "log.1": [HEADER, TRANSACTION, PADDING], "log.2": [PADDING, TRANSACTION], "snapshot.0": [] };
  expect(await sandbox.node("repair-zookeeper")).toEqual({ code: 0, stdout: "", stderr: "" });
  mkdirSync(sandbox.path(DATA), { recursive: true });
  for (const [name, parts] of Object.entries({ ...empty, ...kept }))
    writeFileSync(sandbox.path(DATA, name), Buffer.concat(parts));

  const { code, stderr } = await sandbox.node("repair-zookeeper");

  expect([code, stderr.match(/log\.\w/g)]).toEqual([0, Object.keys(empty)]);
  expect(readdirSync(sandbox.path(DATA))).toEqual(Object.keys(kept));
});
