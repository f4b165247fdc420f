import * as http from "node:http";
import { readConfig } from "../../../mesos/dns/config";
import { serveDns } from "../../../mesos/dns/dns-server";
import { Records, recordsOf } from "../../../mesos/dns/records";
import { MasterList } from "./master-list";
import { loadState } from "./state-source";

const NOTHING: Records = new Map();

const HTTP_PORT = 8123;

/** Simulates Mesos-DNS: resolves the names of tasks from the leading master's state, and all others through resolvers. */
function main(): void {
  const file = /^--?config=(.*)$/.exec(process.argv.slice(2).join(" "))?.[1] ?? "config.json";
  const config = readConfig(file);
  const masters = new MasterList(config);
  let records: Records | undefined;
  const refresh = async () => {
    try {
      const isFirst = records === undefined;
      records = recordsOf(await loadState(config, masters.addresses), config.domain, config.IPSources);
      // like the real one, it answers no query until a master has answered its own first request
      if (isFirst) serveDns(config, () => records ?? NOTHING, fail);
    } catch (error) {
      // the last known names stay valid
      console.error(`ERROR: no master: ${(error as Error).message}`);
    }
    setTimeout(() => void refresh(), (records === undefined ? 1 : config.refreshSeconds) * 1000);
  };
  if (config.httpon) serveHttp();
  void refresh();
}

/** Serves the HTTP API, of which only the version is implemented. */
function serveHttp(): void {
  const version = JSON.stringify({ Service: "Mesos-DNS", Version: "0.9.0" });
  http
    .createServer(({ url }, response) => response.writeHead(url === "/v1/version" ? 200 : 404).end(version))
    .on("error", fail)
    .listen(HTTP_PORT);
}

function fail(error: Error): never {
  console.error(`ERROR: ${error.message}`);
  process.exit(1);
}

try {
  main();
} catch (error) {
  fail(error as Error);
}
