import type { Commands } from "../command";
import { JOB_LOG } from "./job-log";
import { REMOVE_JOB } from "./remove-job";

export const JOB_COMMANDS: Commands = {
  "remove-job": REMOVE_JOB,
  "job-log": JOB_LOG,
};
