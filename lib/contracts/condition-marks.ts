/** Terraform passes on only the message of a failed condition. Commands recognize a message by one of these, alone on a line at its end. */

/** Commands that the user must run instead of the deploy. */
export const INSTEAD = {
  moveVolume: "npx cdktf-mesos move-volume",
  addMasters: "npx cdktf-mesos add-masters",
  recover: "npx cdktf-mesos recover",
  moveData: "npx cdktf-mesos move-data --with-edits",
};

/** Codes of the errors that a command can resolve. Put an empty line before one, so that it is not taken for wrapped text. */
export const ERROR_CODES = { oldFormat: "[old-format]", wrongSecret: "[wrong-secret]" };
