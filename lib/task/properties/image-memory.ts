import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import type { TaskSettings } from "./task-rules";

/**
 * Memory, in MiB, that well-known images need at least: all that do not run with the default of each version. Sources are beside them.
 *
 * For Java programs with a fixed heap, this is one and a half times the heap, unless their makers name a figure.
 */
const NEEDED_MIB: Readonly<Record<string, number>> = {
  // heap: https://cassandra.apache.org/doc/latest/cassandra/managing/operating/hardware.html
  cassandra: 4096,
  // https://www.elastic.co/guide/en/cloud-on-k8s/1.8/k8s-jvm-heap-size.html, with a heap of half of that
  elasticsearch: 2048,
  // https://github.com/gitlabhq/gitlabhq/blob/master/doc/install/requirements.md
  "gitlab-ce": 4096,
  "gitlab-ee": 4096,
  // It runs OpenSearch, with the same default heap.
  "graylog-datanode": 2048,
  // 4 GB with its database, and 6 with machine learning: https://github.com/immich-app/immich/blob/main/docs/docs/install/requirements.md
  "immich-server": 2048,
  "immich-machine-learning": 2048,
  // heap: https://github.com/apache/kafka/blob/trunk/bin/kafka-server-start.sh
  kafka: 1536,
  "cp-kafka": 1536,
  // https://docs.redhat.com/en/documentation/red_hat_build_of_keycloak/26.4/html/server_configuration_guide/containers-specifying-different-memory-settings
  keycloak: 750,
  // heap: https://github.com/elastic/logstash/blob/main/config/jvm.options
  logstash: 1536,
  // https://learn.microsoft.com/en-us/sql/linux/sql-server-linux-setup#system
  "mssql/server": 2048,
  // measured: version 8.4 uses 435 MiB idle
  mysql: 512,
  // https://docs.n8n.io/deploy/host-n8n/deploy-as-an-oem-integration/prerequisites/
  n8n: 320,
  // https://neo4j.com/docs/operations-manual/current/installation/requirements/
  neo4j: 2048,
  // https://docs.nextcloud.com/server/latest/admin_manual/installation/system_requirements.html
  nextcloud: 512,
  // heap: https://github.com/sonatype/docker-nexus3/blob/main/Dockerfile
  nexus3: 4096,
  // heap: https://github.com/opensearch-project/OpenSearch/blob/main/distribution/build.gradle, which should be half of the memory:
  // https://docs.opensearch.org/1.0/opensearch/install/important-settings
  opensearch: 2048,
  // heap: https://www.mail-archive.com/users@solr.apache.org/msg07203.html
  solr: 768,
};

/** Images that need less than newer versions of the same name. */
const SMALL = /(?:^|\/)mysql:5/;

/** Warns of a well-known image that needs more memory than its task may use. */
export function warnOfLittleMemory(
  scope: Construct,
  { image, memoryMiB, memoryLimitMiB }: TaskSettings,
): void {
  const needed = neededMiB(image);
  const [property, most] =
    memoryLimitMiB === undefined ? ["memoryMiB", memoryMiB] : ["memoryLimitMiB", memoryLimitMiB];
  if (most >= needed) return;
  Annotations.of(scope).addWarning(
    `${scope.node.path}: '${property}' should be at least ${needed} for the image ${JSON.stringify(image)}, got ${most}; ` +
      `set ${property}: ${needed}`,
  );
}

/** The least memory that an image needs, as far as that is known; 0 for all others. Its registry does not matter. */
export function neededMiB(image: string): number {
  if (SMALL.test(image)) return 0;
  const name = image.replace(/@.*$/, "").replace(/:[^/:]*$/, "");
  const known = Object.entries(NEEDED_MIB).find(([key]) => name === key || name.endsWith(`/${key}`));
  return known?.[1] ?? 0;
}
