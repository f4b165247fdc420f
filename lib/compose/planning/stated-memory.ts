/** Finds the heaps and caches that the command and the variables of a service state. */
import type { ComposeService } from "./service";

/** The memory of a service's program, in MiB; 0 if it states none. */
export interface StatedMemory {
  /** Heaps and caches, which programs fill. */
  readonly filledMiB: number;
  /** The same with upper bounds that programs seldom reach, such as Node's. */
  readonly mostMiB: number;
}

/** A way to state a size. */
interface Setting {
  /** Of each part, the largest size counts. The parts add up. */
  readonly part: "heap" | "cache" | "bound";
  /** The text before the size. Variables are searched as `NAME=value`. Case does not matter. */
  readonly before: RegExp;
  /** Bytes in a size without a unit. If this is missing, such a size does not count. */
  readonly unit?: number;
  /** The image or the command must have this name in it. */
  readonly program?: RegExp;
}

const MIB = 2 ** 20;

const SETTINGS: readonly Setting[] = [
  { part: "heap", before: /(?:-J)?-(?:Xm[xs]|XX:MaxHeapSize=)/, unit: 1 },
  // Cassandra, Elasticsearch, Solr, Neo4j, Atlassian's programs, and others with a script around Java
  { part: "heap", before: /(?:HEAP(?:_MAX)?(?:_{0,2}SIZE)?|XMX|JVM_MAXIMUM_MEMORY)=/ },
  { part: "heap", before: /^(?:MAX_)?MEMORY=/, program: /minecraft/ },
  { part: "cache", before: /(?:maxmemory|innodb[-_]buffer[-_]pool[-_]size|pagecache_size)[= ]/, unit: 1 },
  { part: "cache", before: /shared[-_]buffers ?=/, unit: 8192 },
  { part: "cache", before: /wiredTigerCacheSizeGB[= ]/, unit: 1024 * MIB },
  { part: "cache", before: /(?:MSSQL_MEMORY_LIMIT_MB|MEMCACHED_CACHE_SIZE)=/, unit: MIB },
  { part: "cache", before: /-m|--memory-limit[= ]/, unit: MIB, program: /memcached/ },
  { part: "cache", before: /VARNISH_SIZE=|malloc,/, unit: 1 },
  { part: "bound", before: /max[-_]old[-_]space[-_]size[= ]/, unit: MIB },
  { part: "bound", before: /(?:GOMEMLIMIT|MaxDirectMemorySize|PHP_MEMORY_LIMIT|-d ?memory_limit)=/, unit: 1 },
];

/** Images that state no size, but may outgrow the usual limit. Their bound is an estimate, and reserves nothing. */
const LARGE_IMAGE = /(?:^|\/)(?:gitlab|clickhouse(?:-server)?|azure-sql-edge|sonarqube|ollama)(?:[:@]|$)/;
const LARGE_IMAGE_MIB = 4096;

const SIZE = /[\s"']{0,3}(\d{1,13}(?:\.\d{1,4})?)(?:([kmgt])i?)?b?(?![\w.%])/;

/** Reads `entrypoint`, `command` and `environment`, or the properties that replace them. It reads no configuration files. */
export function statedMemory({ keys, options, words }: ComposeService): StatedMemory {
  const variables = Object.entries({ ...keys.environment, ...options.environment });
  const texts = [words.join(" "), ...variables.map(([name, value]) => `${name}=${value ?? ""}`)];
  const image = options.image ?? keys.image ?? "";
  const largest = { heap: 0, cache: 0, bound: LARGE_IMAGE.test(image) ? LARGE_IMAGE_MIB : 0 };
  for (const { part, before, unit = 0, program } of SETTINGS) {
    if (program?.test(`${image} ${words[0]}`) === false) continue;
    const pattern = new RegExp(`(?<![a-z\\d])(?:${before.source})${SIZE.source}`, "gi");
    for (const [, amount, letter] of texts.flatMap((text) => [...text.matchAll(pattern)])) {
      const factor = letter === undefined ? unit : 1024 ** ("kmgt".indexOf(letter.toLowerCase()) + 1);
      largest[part] = Math.max(largest[part], Math.ceil((Number(amount) * factor) / MIB));
    }
  }
  const filledMiB = largest.heap + largest.cache;
  return { filledMiB, mostMiB: filledMiB + largest.bound };
}
