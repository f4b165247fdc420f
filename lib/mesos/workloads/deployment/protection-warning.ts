/** The beginning of the warning, which the demo shop shares. */
export const NOT_ISOLATED =
  "the tasks of this cluster are not isolated: each can connect to all others, and to Mesos and ZooKeeper.";
