import { describeComparison } from "./describe-comparison";
import { PROBES } from "./probes";

describeComparison(PROBES);
