import type { Commands } from "../command";
import { REMOVE_JOB } from "./remove-job";

export const JOB_COMMANDS: Commands = {
  "remove-job": REMOVE_JOB,
};
