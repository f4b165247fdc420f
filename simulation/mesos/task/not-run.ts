/** The output of a placeholder in place of a command that is meant to end. */
export const NOT_RUN =
  "this image is simulated, so its command was not run; to run it, give the image by --image";
