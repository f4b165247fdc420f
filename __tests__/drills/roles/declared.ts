/** `context.labRoles` in the cdktf.json of the lab's copy of the project. */
export interface Declared {
  readonly masters: number;
  readonly agents: number;
  readonly image: string;
  /** URL of the S3 server. */
  readonly endpoint: string;
  /** The time of the daily backup, in UTC. */
  readonly backupAt: string;
}

/** The services that keep writing, by their buckets. */
export const CLIENTS = { javascript: "javascript", python: "app-python" } as const;

/** The volume of the task `neighbour`. */
export const VOLUME = "notes";

/** The secret of the services `reader` and `spare`, named as by RDS. */
export const DATABASE_SECRET = "rds!db-0a1b";
