/** Names of the files that file managers and editors leave in folders. `*` stands for any text, and `?` for one character. */
export const STRAY_NAMES = [
  // macOS
  ...[".DS_Store", "._*"],
  // Windows, and its downloads in WSL
  ...["Thumbs.db", "desktop.ini", "*:Zone.Identifier"],
  // the swap files, locks and backups of Vim, nano and Emacs
  ...[".*.sw[m-p]", ".#*", "#*#", "?*~"],
];

const STRAY = new RegExp(
  `^(?:${STRAY_NAMES.join("|").replaceAll(".", "\\.").replaceAll("?", ".").replaceAll("*", ".*")})$`,
);

/**
 * Whether a file is one of those. They come and go without a change of the code, so they must not count among our own
 * files. A user's image or `TaskFile` keeps them: to leave them out would restart its task.
 */
export function isStray(name: string): boolean {
  return STRAY.test(name);
}
