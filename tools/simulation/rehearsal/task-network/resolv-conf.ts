/** `/etc/resolv.conf` of an agent. Queries use TCP, because a machine's listeners support nothing else. */
export const RESOLV_CONF = "nameserver 127.0.0.1\noptions use-vc\n";

/** `/etc/resolv.conf` of a task, which also finds other tasks by names without their domain. */
export const TASK_RESOLV_CONF = `${RESOLV_CONF}search mesos-executeinstance.weave.local\n`;

/** The same for a task in an image. From its network, this address is the agent's. */
export const IMAGE_RESOLV_CONF = TASK_RESOLV_CONF.replace("127.0.0.1", "169.254.1.1");
