import type { HostAddresses } from "../hosts/host-stack";

/** `context.labCompose` in the cdktf.json of the lab's copy of the project. */
export interface Declared extends HostAddresses {
  /** It has a folder for each application. */
  readonly folder: string;
  /** That of the application `wiki`. */
  readonly abandonedData?: string[];
}

/** An application, with the route `/NAME`. */
export interface Application {
  readonly name: string;
  /** Its folder in `applications`. */
  readonly source: string;
  /** The service and port of its route. */
  readonly front: string;
  readonly port: number;
  /** The notes that it writes itself. */
  readonly first: readonly string[];
}

export const APPLICATIONS: readonly Application[] = [
  { name: "notes", source: "notes", front: "proxy", port: 80, first: ["initialized"] },
  { name: "queue", source: "queue", front: "web", port: 8000, first: ["migrated"] },
  { name: "blog", source: "blog", front: "web", port: 8000, first: [] },
  { name: "wiki", source: "blog", front: "web", port: 8000, first: [] },
];
