import * as fs from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { PROBES } from "./probes";
import { isObservation } from "./scene";

const read = (file: string): string => fs.readFileSync(path.join(__dirname, file), "utf8");

const [table = ""] = /## Carried out.*?\n## /s.exec(read("../../../docs/reference/compose-keys.md")) ?? [];

const NOT_COMPARED = [
  // Both sides refuse to start with this until the volume exists, and each creates it in its own way.
  "/volumes.external",
  // Only `driver: none` has an effect, which leaves no output to compare.
  "logging",
  // Every task has a namespace of its own, as by default under Docker. Other values are refused, or reported as not shared.
  "ipc",
  // Only Swarm reads these.
  "deploy.placement.constraints",
  "deploy.placement.max_replicas_per_node",
];

const CARRIED_OUT = (table.match(/^\| `[^|]+/gm) ?? [])
  .flatMap((cell) => cell.match(/[\w./]+/g) ?? [])
  .filter((key) => !NOT_COMPARED.includes(key));

/** Mappings whose keys are the user's own names, which the manual leaves out. */
const BY_NAME = /^(\/(volumes|networks|secrets|configs)|networks|depends_on)$/;

/** The keys in a value, as the manual spells them. */
function keysIn(value: unknown, prefix: string): string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, member]) => {
    const key = prefix + name;
    const members: unknown[] = key === "/services" || BY_NAME.test(key) ? Object.values(member) : [member];
    return [key, ...members.flatMap((one) => keysIn(one, key === "/services" ? "" : `${key}.`))];
  });
}

const OBSERVED = PROBES.drills
  .flatMap(([, , scene]) => scene.filter(isObservation))
  .flatMap(({ keys = [] }) => keys);

it("the compared files have every key that is carried out", () => {
  const written = ["compose.yaml", "more/compose.yaml"].flatMap((file) =>
    keysIn(parse(read(`projects/probes/${file}`)), "/"),
  );

  expect(CARRIED_OUT).toEqual(expect.arrayContaining(["image", "deploy.replicas", "/name"]));
  expect(CARRIED_OUT.filter((key) => !written.includes(key))).toEqual([]);
});

it("the observations cover exactly those keys", () => {
  expect(new Set(OBSERVED)).toEqual(new Set(CARRIED_OUT));
});
