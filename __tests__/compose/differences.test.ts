import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type DifferenceId, DIFFERENCES } from "../../lib/compose/differences";
import { reportLines } from "../../cli/commands/compose/report";
import { inspect, web } from "./application";

const PAGE = join(__dirname, "../../docs/reference/compose-differences.md");

const BETWEEN_MARKS = /(?<=<!-- differences-start -->\n)[\s\S]*(?=<!-- differences-end -->)/;

it("the manual has the table", () => {
  const rows = Object.entries(DIFFERENCES).map(
    ([id, { here, reason, instead }]) => `| ${id} | ${here} | ${reason} | ${instead} |\n`,
  );
  const text = `\n| id | here | reason | what to do instead |\n|---|---|---|---|\n${rows.join("")}\n`;
  if (process.env.UPDATE_GOLDEN === "1")
    writeFileSync(
      PAGE,
      readFileSync(PAGE, "utf8").replace(BETWEEN_MARKS, () => text),
    );

  expect(BETWEEN_MARKS.exec(readFileSync(PAGE, "utf8"))?.[0]).toBe(text);
});

const FILES = { "start.sh": "sudo cron", Dockerfile: "FROM scratch\nHEALTHCHECK CMD ls" };

const EXAMPLES: Record<DifferenceId, [affected: string, unaffected: string]> = {
  "no-new-privileges": ["volumes: [./start.sh:/start.sh:ro]", "command: gosu app sudoku"],
  "no-raw-packets": ["healthcheck: {test: ping -c1 db}", "healthcheck: {test: redis-cli ping | grep PONG}"],
  "closed-ports": ["ports: [5432:5432]", "ports: [2222:22]"],
  "router-is-peer": ["ports: [8080:80]", "ports: [80:80, 443:443]"],
  "translated-addresses": ["environment: [TRUSTED_PROXIES=web]", "environment: [TRUSTED_PROXIES=10.0.0.0/8]"],
  "overlapping-updates": ["ports: [80:80]", "ports: [80:80]\nvolumes: [./data:/data]"],
  "swarm-keys": ["deploy: {update_config: {order: start-first}}", "deploy: {replicas: 2}"],
  "init-process": ["command: sh -c 'exec /init'", "command: sh -c 'exec /init'\ninit: false"],
  "fresh-container": ["", "read_only: true"],
  "always-restarts": ["", "restart: always"],
  "stays-completed": ["restart: on-failure", "restart: always"],
  "mesos-additions": ["cap_drop: [ALL]", "cap_drop: [ALL]\ncap_add: [NET_BIND_SERVICE]"],
  "waits-for-health": ["healthcheck: {test: ls}", "ports: [80:80]"],
  "image-healthcheck": ["build: .\npull_policy: build", ""],
  "copied-mounts": ["volumes: [./start.sh:/start.sh]", "volumes: [./data:/data]"],
  "memory-limit": ["", "mem_limit: 1g"],
  "pinned-tags": ["pull_policy: always", "pull_policy: missing"],
  "resets-always-work": ["tmpfs: !override [!reset /run]", "tmpfs: !override [/run]"],
  "last-entry-wins": ["volumes: [./a:/d, ./b:/d, ./a:/d]", "volumes: [./a:/d, ./b:/d]"],
  "missing-values": ["ports:", "command:"],
  "command-defaults": ["depends_on: {db: {condition: service_started, required: false}}", ""],
};

it.each(Object.entries(EXAMPLES))("compose names %s only where it applies", (id, examples) => {
  const { here, instead } = DIFFERENCES[id as DifferenceId];
  const reports = examples.map((keys) => reportLines(inspect(web(keys), FILES), []));

  expect(reports.map((lines) => lines.includes(`  web: ${here} ${instead}`))).toEqual([true, false]);
});
