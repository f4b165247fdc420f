/** The version of all that a cluster stores: in its states, on its masters and on its agents. `cli/migration` raises an older one. */
export const FORMAT = 7;

/** The resource that an agent offers if it has this format. Tasks ask for a sliver of it, so no other agent gets them. */
export const FORMAT_RESOURCE = `format-${FORMAT}`;

/** The trigger by which the gate knows a cluster that was created in this format. */
export const NEW_CLUSTER_MARK = `created in format ${FORMAT}`;

/** The file in the launcher's folder with the format of that master. */
export const FORMAT_FILE = "etc/format";

/** The argument by which a deploy shows the launcher's commands that it has this format. */
export const FORMAT_OPTION = `--format=${FORMAT}`;

/** The Terraform variable by which the migration passes the gate of an older state. Its values are those of `MigrationPhase`. */
export const MIGRATION_VARIABLE = "mesos_migration";

/** `running` lets a plan pass the gate. With `done`, a plan that replaces the gate also records the present format. */
export type MigrationPhase = "running" | "done";
