export { SIMULATED_VARIABLE } from "../../lib/contracts/simulated-shell";
export { requireSimulatedShell, SIMULATED_SHELL } from "../../lib/private/simulated-shell";
