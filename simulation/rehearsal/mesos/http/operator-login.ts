import * as fs from "node:fs";
import { type ApiResponse, textResponse } from "../../../mesos/http/response";
import { hostPath } from "../../machine-path";

/** File in which a machine that has joined keeps the name and password for Mesos' API, in curl's format. */
const LOGIN = "/etc/cdktf-mesos/secrets/curl";

/** Answer to a request without the right name and password. */
export const UNAUTHORIZED: ApiResponse = textResponse(401, "", {
  "WWW-Authenticate": 'Basic realm="mesos-master-readonly"',
});

/**
 * Whether a request has the cluster's name and password for operators. `/health` needs none.
 *
 * @param root root directory of the machine that sends the request; until it has joined, no password is needed
 */
export function isAllowed(root: string, url: string, authorization: string | undefined): boolean {
  const file = hostPath(root, LOGIN);
  if (/^\/health(\?|$)/.test(url) || !fs.existsSync(file)) return true;
  const [, user = ""] = /^user = "(.*)"$/m.exec(fs.readFileSync(file, "utf8")) ?? [];
  return authorization === `Basic ${Buffer.from(user).toString("base64")}`;
}
