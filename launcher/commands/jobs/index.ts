import type { Commands } from "../command";
import { ASK_RUN } from "./ask-run";
import { INSTALL_JOB } from "./install-job";
import { JOB_LOG } from "./job-log";
import { JOB_ROOM } from "./job-room";
import { REMOVE_JOB } from "./remove-job";
import { WAIT_RUN } from "./wait-run";

export const JOB_COMMANDS: Commands = {
  "install-job": INSTALL_JOB,
  "remove-job": REMOVE_JOB,
  "ask-run": ASK_RUN,
  "wait-run": WAIT_RUN,
  "job-log": JOB_LOG,
  "job-room": JOB_ROOM,
};
