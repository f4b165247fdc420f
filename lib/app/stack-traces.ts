/**
 * Turns off the stack trace that cdktf takes for each token, which it shows only when it cannot resolve the token. Errors keep
 * their traces. A program must load this file before it creates tokens: see `preload.ts`.
 */
const { captureStackTrace } = Error;
Error.captureStackTrace = (target, below) => {
  if (target instanceof Error) captureStackTrace(target, below);
};
