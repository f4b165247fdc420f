/** An error in a unit or its files. The message is one sentence that names the place. */
export class UnitError extends Error {}
