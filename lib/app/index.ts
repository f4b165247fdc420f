export { HostsStack } from "./hosts-stack";
export { MesosStack } from "./mesos-stack";
export { readContext } from "./settings/read-context";
export { SockShopStack } from "./sock-shop-stack";
export { StateLocation } from "./state/state-location";

// eslint-disable-next-line @typescript-eslint/no-restricted-imports -- the main.ts of earlier releases imports these from here
export * from "../legacy/app";
