/**
 * The signals of Linux on x86 and ARM, from number 1 on. The computer that runs a command may have other numbers.
 *
 * @see https://man7.org/linux/man-pages/man7/signal.7.html
 */
export const SIGNALS = [
  ...["HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE"],
  ...["ALRM", "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ"],
  ...["VTALRM", "PROF", "WINCH", "IO", "PWR", "SYS"],
];
