export { HostsStack } from "./hosts-stack";
export { MesosStack } from "./mesos-stack";
export { readContext } from "./settings/read-context";
export { SockShopStack } from "./sock-shop-stack";
export { StateLocation } from "./state/state-location";
