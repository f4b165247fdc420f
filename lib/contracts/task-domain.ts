/**
 * Domain of the tasks' names in DNS. As in Mesos-DNS, it begins with the name of the framework, which `mesos-execute` chooses.
 */
export const TASK_DOMAIN = "mesos-executeinstance.weave.local";
