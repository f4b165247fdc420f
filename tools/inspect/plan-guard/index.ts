export { masterLosses } from "./master-losses";
export { readPlan } from "../../terraform/plan";
export { isTooMuch, refusal } from "./refusal";
