import type { NodeRole } from "../../../lib/machine/setup/machine-files";
import { FILE_CASES, type FileCase, KEY_CASES } from "./file-cases";

const MASTER: readonly FileCase[] = [...FILE_CASES.master, ...KEY_CASES.master];
const AGENT: readonly FileCase[] = [...FILE_CASES.agent, ...KEY_CASES.agent];

/** Cases that both roles have, because the file and its check are the same there. */
const COMMON = MASTER.filter((one) => AGENT.includes(one));

/** Masters and agents each play half of the common cases. */
const NOT_ON_MASTER = COMMON.filter((_, at) => at % 2 === 0);
const NOT_ON_AGENTS = COMMON.filter((_, at) => at % 2 === 1);

/** The cases to play on the machines of each role. One that both roles have is played once. */
export const PLAYED_CASES: Readonly<Record<NodeRole, readonly FileCase[]>> = {
  master: MASTER.filter((one) => !NOT_ON_MASTER.includes(one)),
  agent: AGENT.filter((one) => !NOT_ON_AGENTS.includes(one)),
};
