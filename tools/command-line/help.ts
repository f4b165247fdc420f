/** Says where to run a command for a deployed cluster. */
export const WHERE_TO_RUN = `
Run it in the project's folder: it finds the cluster in the stack's outputs.`;

/** End of the help of most commands for a deployed cluster. */
export const CLUSTER_HELP = `${WHERE_TO_RUN}

Exit codes:
  0  all services run as declared, or the command succeeded
  1  a service does not run as declared, a job has failed or is late, or stop
     could not reach a master
  2  the command failed: no cluster found, no answer, or a wrong argument`;
