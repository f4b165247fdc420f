export { masterLosses } from "./master-losses";
export { readPlan } from "../../../client/terraform/plan";
export { isTooMuch, masterLossRefusal } from "./refusal";
