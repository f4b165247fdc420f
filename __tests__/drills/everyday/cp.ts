import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { within } from "../../../simulation/lab/within";
import { requireText } from "../require-text";
import type { EverydayDrill, EverydayProject } from "./everyday-project";

const CP = "npx cdktf-mesos cp";
const EXEC = "npx cdktf-mesos exec";

/** Memory by which two runs may differ, in MiB. It covers the code that Node compiles when it runs for longer. */
const NOISE_MIB = 16;

/** Makes the command print its peak memory in KiB. */
const LOCAL_PEAK = `process.on("exit", () => process.argv[2] === "cp" && console.error("peak", process.resourceUsage().maxRSS))`;

/** Waits for the agent's end of a copy, and prints its peak memory in KiB once it has ended. */
const AGENT_PEAK = `until pid=$(pgrep --newest --full '^[^ ]*node(js)? .* cp serve$'); do ((SECONDS < 300)) || exit; sleep 0.02; done
while now=$(grep -s VmHWM /proc/$pid/status); do peak=$now; sleep 0.02; done; echo $peak`;

/** Copying files in and out. */
export const COPIES: readonly EverydayDrill[] = [
  {
    name: "everyday-cp",
    title: "cp copies a dump to PostgreSQL, and files to WordPress and back",
    play: copyFiles,
  },
  { name: "everyday-cp-stopped", title: "cp reaches the volumes of a stopped service", play: copyStopped },
  {
    name: "everyday-cp-interrupt",
    title: "an interrupted cp leaves the old data, and nothing else",
    play: interrupt,
  },
  {
    name: "everyday-cp-memory",
    title: "cp of 2 GB needs no more memory than of 20 MB, on both ends",
    play: compareMemory,
  },
].map((drill) => ({
  ...drill,
  play: async (project) => {
    const here = fs.mkdtempSync(path.join(os.tmpdir(), "cp-"));
    await drill.play(project, here).finally(() => fs.rmSync(here, { recursive: true }));
  },
}));

async function copyFiles(project: EverydayProject, here: string): Promise<void> {
  const dump = `${here}/dump.sql`;
  fs.writeFileSync(dump, "select 6 * 7;\n", { mode: 0o600 });
  requireText("the warning", await project.type(`${CP} ${dump} cms-db:/tmp/`), /lost when the task restarts/);
  requireText(
    "the result",
    await project.type(`${EXEC} cms-db -- psql -U mysite -Atf /tmp/dump.sql`),
    /^42$/m,
  );
  for (const target of ["cms-db:/var/lib/postgresql/data", "pgdata:/"])
    requireText(
      "the refusal",
      await project.type(`${CP} ${dump} ${target}`, 2),
      /database of a running task/,
    );

  const uploads = "/var/www/html/wp-content/uploads";
  await project.type(
    `cd ${here} && mkdir photos back && seq 100000 >'photos/a $(b) ü' && ln -s /etc/passwd photos/link`,
  );
  requireText(
    "the output",
    await project.type(`tar -czC ${here} photos | ${CP} - wordpress:${uploads}`),
    /^(copying.*\n)*copied 2 files/,
  );
  await project.type(
    `${CP} wordpress:${uploads}/photos ${here}/back && diff -r --no-dereference ${here}/{,back/}photos`,
  );
  await project.type(
    `cmp <(${CP} -L wordpress:${uploads}/photos/link - | tar -xO) <(${EXEC} wordpress -- cat /etc/passwd)`,
  );
  await project.type(`${EXEC} --user www-data wordpress -- rm -r ${uploads}/photos`);
}

async function copyStopped(project: EverydayProject, here: string): Promise<void> {
  const note = "/var/www/html/wp-content/note";
  await project.type("npx cdktf-mesos stop wordpress");
  try {
    await project.type(`echo kept >${here}/note && ${CP} ${here}/note wordpress:${note}`);
    // in a VOLUME of the image
    await project.type(`${CP} wordpress:/var/www/html/index.php ${here} && test -s ${here}/index.php`);
    requireText("the refusal", await project.type(`${CP} ${here}/note wordpress:/tmp/`, 2), /does not run/);
  } finally {
    await project.type("npx cdktf-mesos start wordpress");
  }
  requireText(
    "the note",
    await project.type(`${EXEC} wordpress -- sh -c 'cat ${note} && rm ${note}'`),
    "kept",
  );
}

async function interrupt(project: EverydayProject, here: string): Promise<void> {
  const there = await inVolume(project, "pwd");
  const prepare = "mkdir old new && echo old | tee old/a >old/b && echo new >new/a && truncate -s 4G new/b";
  const look = "cd old && echo $(ls -A) $(head -qc 9 a b)";
  try {
    await Promise.all([project.type(`cd ${here} && ${prepare}`), inVolume(project, prepare)]);
    for (const ends of [`${here}/new/. blog-data:/cp/old`, `blog-data:/cp/new/. ${here}/old`]) {
      const copy = project.start(
        `${CP} ${ends}`,
        (line) => line.startsWith("copying") && copy.signal("SIGINT"),
      );
      requireText("the message", (await copy.ended).output, /no file has changed/);
      await within(60, "the clean-up", async () => {
        requireText("the agent's files", await inVolume(project, look), "a b old old");
        requireText("the local files", await project.type(`cd ${here} && ${look}`), "a b old old");
      });
    }
  } finally {
    await project.master.run(["rm", "-r", there]);
  }
}

async function compareMemory(project: EverydayProject, here: string): Promise<void> {
  const there = await inVolume(project, "pwd");
  fs.writeFileSync(`${here}/peak.cjs`, LOCAL_PEAK);
  const peaksOf = async (ends: string) => {
    const [agent, local] = await Promise.all([
      project.master.run(["bash", "-c", AGENT_PEAK]),
      project.type(`NODE_OPTIONS="$NODE_OPTIONS --require ${here}/peak.cjs" ${CP} -q ${ends}`),
    ]);
    const mib = (text: string) => Math.round(Number(/(?:peak|VmHWM:) (\d+)/.exec(text)?.[1]) / 1024);
    return { local: mib(local), agent: mib(agent.stdout) };
  };
  const directions = {
    in: (size: string) => `${here}/${size} blog-data:/cp`,
    out: (size: string) => `blog-data:/cp/${size} ${here}/back`,
  };
  try {
    await project.type(
      `cd ${here} && for size in 20MB 2GB; do truncate -s $size $size; seq 99999 >>$size; done`,
    );
    for (const [direction, ends] of Object.entries(directions)) {
      const [small, large] = [await peaksOf(ends("20MB")), await peaksOf(ends("2GB"))];
      for (const end of ["local", "agent"] as const) {
        const result = `copying ${direction}, the ${end} end needs ${small[end]} MiB for 20 MB, and ${large[end]} MiB for 2 GB`;
        project.setting.print(`      ${result}`);
        if (!(large[end] <= small[end] + NOISE_MIB)) throw new Error(result);
      }
    }
    await project.type(`cmp ${here}/2GB ${here}/back`);
  } finally {
    await project.master.run(["rm", "-r", there]);
  }
}

/** Runs a line on the agent, in the folder `cp` of the blog's volume. */
async function inVolume({ master }: EverydayProject, line: string): Promise<string> {
  const folder = "cd /var/lib/cdktf-mesos-volumes/*/blog-data/data && mkdir -p cp && cd cp";
  return (await master.run(["bash", "-c", `${folder} && ${line}`])).stdout.trim();
}
