/** The tools do not load the library, so this repeats the names in its `private/stray-files.ts`. A test compares both. */
const STRAY =
  /^(?:\.DS_Store|\._.*|Thumbs\.db|desktop\.ini|.*:Zone\.Identifier|\..*\.sw[m-p]|\.#.*|#.*#|.+~)$/;

/** Whether a file manager or an editor has left a file with this name. */
export function isStray(name: string): boolean {
  return STRAY.test(name);
}
