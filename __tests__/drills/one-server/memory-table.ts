/** Memory of the processes with one name in one unit, in MiB. */
export interface MemoryRow {
  readonly name: string;
  readonly count: number;
  /** Proportional set size: a page that several processes share counts once. */
  readonly pss: number;
  /** The part of it that the kernel cannot drop and read again. */
  readonly anonymous: number;
  /** The part of it that is Mesos' code and symbols. */
  readonly mesosFiles: number;
}

/** Our processes in a container, by the first 15 characters of their names. */
const HELPERS = /^(?:mesos-|task-|check-task)/;

const MESOS_FILE = /\/(?:libmesos|mesos-)[^/]*$/;

/** The unchanged pages of a file in one process, in MiB. */
interface MappedFile {
  readonly path: string;
  readonly rss: number;
  readonly pss: number;
}

/** A row for each of our programs in the output of `processes.sh`, the largest first. Applications and the system's own are left out. */
export function ownProcesses(output: string): MemoryRow[] {
  const rows = new Map<string, MemoryRow>();
  const mapped: MappedFile[] = [];
  for (const line of output.split("\n")) {
    const [group = "", program = "", pss, anonymous, ...fields] = line.split("\t");
    const owner = ownerOf(group, program);
    if (owner === undefined) continue;
    const files = fields.map(mappedFile);
    mapped.push(...files);
    const name = `${owner}: ${program}`;
    const row = {
      name,
      count: 1,
      pss: mib(pss),
      anonymous: mib(anonymous),
      mesosFiles: pssOf(files, MESOS_FILE),
    };
    const known = rows.get(name);
    rows.set(name, known === undefined ? row : sumOf(name, [known, row]));
  }
  return [...[...rows.values()].sort((a, b) => b.pss - a.pss), sharedWithOthers(mapped)];
}

/** PSS gives a part of a file to each process that maps it, also on the lab's host. A real machine would hold the whole of Node. */
function sharedWithOthers(mapped: readonly MappedFile[]): MemoryRow {
  const rest = [...new Set(mapped.map(({ path }) => path))].map((path) => {
    const uses = mapped.filter((file) => file.path === path);
    const rss = Math.max(...uses.map((file) => file.rss));
    return { path, rss, pss: Math.max(0, rss - pssOf(uses)) };
  });
  const name = "other processes' share of our files";
  return { name, count: 0, pss: pssOf(rest), anonymous: 0, mesosFiles: pssOf(rest, MESOS_FILE) };
}

function mappedFile(field: string): MappedFile {
  const [rss, pss, path = ""] = field.split(" ");
  return { path, rss: mib(rss), pss: mib(pss) };
}

function pssOf(files: readonly MappedFile[], pattern = /^/): number {
  return files.filter(({ path }) => pattern.test(path)).reduce((sum, { pss }) => sum + pss, 0);
}

function mib(kib = "0"): number {
  return Number(kib) / 1024;
}

function ownerOf(group: string, program: string): string | undefined {
  if (group.startsWith("/mesos/")) return HELPERS.test(program) ? "containers" : undefined;
  return /[/@]((?:cdktf-)?mesos-[a-z-]+|weave|zookeeper)(?:@[^/]*)?\.service(?:\/|$)/.exec(group)?.[1];
}

/** One row for several. */
export function sumOf(name: string, rows: readonly MemoryRow[]): MemoryRow {
  const sum = (key: Exclude<keyof MemoryRow, "name">) => rows.reduce((all, row) => all + row[key], 0);
  return {
    name,
    count: sum("count"),
    pss: sum("pss"),
    anonymous: sum("anonymous"),
    mesosFiles: sum("mesosFiles"),
  };
}

/** The lines of a table in Markdown. */
export function memoryTable(rows: readonly MemoryRow[]): string[] {
  return [
    "| unit: program | processes | PSS, MiB | of that, anonymous | of that, Mesos' files |",
    "|---|---|---|---|---|",
    ...rows.map(({ name, count, pss, anonymous, mesosFiles }) => {
      const sizes = [pss, anonymous, mesosFiles].map((size) => size.toFixed(1));
      return `| ${[name, count, ...sizes].join(" | ")} |`;
    }),
  ];
}
