/** `context.labRented` in the cdktf.json of the lab's copy of the project. */
export interface Declared {
  readonly host: string;
}

/** The image of all tasks, in a registry that every lab has. */
export const IMAGE = "artifacts.lab.internal/example/hello:1";
