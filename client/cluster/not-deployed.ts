/** A command has failed because a stack has no outputs yet, or its masters have no launcher. */
export class NotDeployed extends Error {}
