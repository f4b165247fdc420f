/** Terraform expression for the id by which the masters tell one deploy of an application from the next. */
export const DEPLOY_ID = "${plantimestamp()}";

/** Prefix of that id in a deploy of only some services. Without it, the masters would assume an interrupted deploy of all. */
export const PARTIAL_DEPLOY = "part-";
