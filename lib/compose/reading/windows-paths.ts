/** Names the cause if a value is refused that only Docker on Windows understands. */
import { allIn, find, type Path, type Tree } from "./tree";

/** A drive, or a share or pipe. */
export const WINDOWS_ROOT = /^(?:[a-z]:[\\/]|\\\\)/i;

/** Also such a path after the source of a mount, and one with backslashes between its folders. */
const WINDOWS_PATH = /(?:^|:)[a-z]:\\|^[a-z]:\/|^\\\\|^\/\/\.\/pipe\/|[\w.~]\\[\w.]/i;

/** In other keys, such as `command`, a backslash has other meanings. */
const WITH_PATHS = /^(?:include|secrets|configs|volumes|tmpfs|env_file|label_file|extends|working_dir)$/;

/** The text of a refusal, which begins with the cause if the refused value has a Windows path. */
export function withWindowsCause(text: string, path: Path, value: Tree | undefined): string {
  const [key, ...inner] = path[0] === "services" ? path.slice(2) : path;
  const ofBuild = ["context", "dockerfile"].map((name) => (inner[0] === name ? value : find(value, name)));
  const parts = key === "build" ? ofBuild : value && WITH_PATHS.test(String(key)) ? allIn(value) : [];
  const isWindows = parts.some((one) => typeof one?.value === "string" && WINDOWS_PATH.test(one.value));
  return isWindows ? `it has a Windows path, but deploys and tasks run on Linux: ${text}` : text;
}
