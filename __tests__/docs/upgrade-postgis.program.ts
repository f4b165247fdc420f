/** Runs steps 1 and 3 of the page on two servers of the real PostGIS, which are prepared as its image prepares its own. */
import { execFileSync } from "node:child_process";
import { dirname } from "node:path";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { testWith } from "../rootfs/test-with";
import { fromConda } from "../support/conda";
import { readPage } from "./pages";

const PAGE = readPage("docs/upgrade-postgresql.md");
const [DUMP, , LOAD] = PAGE.blocks.filter(({ language }) => language === "sh").map(({ code }) => code);
const DROP = /`(DROP EXTENSION \w+)`/.exec(PAGE.prose)?.[1];

/** `exec` runs its command here, against the server in `PGHOST`. PostgreSQL refuses to run as root. */
const SERVERS = `
npx() { if [[ $2 == exec && $4 != sh ]]; then "\${@:4}"; fi; }
server() { if ((EUID == 0)); then unshare --user --map-user=1 --map-group=1 "$@"; else "$@"; fi; }
trap 'for name in old new; do server pg_ctl -D $name -m immediate stop; done >/dev/null 2>&1' EXIT
start() {
  export PGHOST=$PWD/$1
  server initdb --no-sync --username=postgres --auth=trust $1 >/dev/null
  server pg_ctl -D $1 -o "-F -h '' -k $PGHOST" -l $1.log start >/dev/null
  createdb template_postgis
  for database in postgres template_postgis; do
    for extension in postgis postgis_topology "\${@:2}"; do psql -qd $database -c "CREATE EXTENSION $extension"; done
  done
}`;

const GEOCODER = "fuzzystrmatch postgis_tiger_geocoder";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

for (const [image, extensions, before] of [
  ["with the geocoder", GEOCODER, ""],
  [
    "without the geocoder",
    "",
    `for database in postgres template_postgis; do psql -qd $database -c '${DROP}'; done`,
  ],
])
  testWith("micromamba", `a database of PostGIS moves to an image ${image}`, () => {
    const programs = dirname(fromConda("postgis-3.6", "postgis=3.6", "psql"));
    // A newer PostGIS knows more coordinate systems.
    const script = `set -e; exec 2>&1; cd "$(mktemp -d -p ${directory})"; HOME=$PWD; ${SERVERS}
start old ${GEOCODER}
psql -qc "CREATE TABLE stops AS SELECT 'POINT(1 2)'::geometry AS at; DELETE FROM spatial_ref_sys WHERE srid = 2000"
${before}
${DUMP}
start new ${extensions}
${LOAD}
psql -Atc "SELECT ST_AsText(at) FROM stops" -c "SELECT extname FROM pg_extension"`;
    const env = { PATH: `${programs}:${process.env.PATH}`, PGUSER: "postgres" };

    const output = execFileSync("bash", ["-c", script], { encoding: "utf8", env });

    const errors = output.match(/ERROR: .*/g) ?? [];
    expect(errors.filter((line) => !/(?:role|database|schema) "\w+" already exists/.test(line))).toEqual([]);
    for (const name of errors.map((line) => line.split('"')[1])) expect(PAGE.prose).toContain(`\`${name}`);
    expect(output).toContain("POINT(1 2)");
    expect(output.includes("postgis_tiger_geocoder")).toBe(extensions !== "");
  });
