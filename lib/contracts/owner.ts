/** The stack that a task, a volume or a manifest belongs to. */
export interface Owner {
  /** Identifies its Terraform state, also after the stack is renamed. Empty if that state has none. */
  readonly id: string;
  readonly stack: string;
  /** The `projectId` in its `cdktf.json`, which all clones and copies share. */
  readonly project?: string;
  /** Whether its program only imports the cluster. A copy of that program may then run beside it, and take over some of its tasks. */
  readonly isImporter?: true;
}

/** A job and a service may follow each other under one name, but neither can take the other over. */
export type Kind = "service" | "job";
