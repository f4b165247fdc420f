import { dirname } from "node:path";
import type { Web } from "../../../machines/runtime/system/ports";
import { TestHost } from "../../launcher/support/test-host";
import { VolatileDisk } from "../../launcher/support/volatile-disk";
import { LOGIN, refusal } from "../../support/aws-api";

/** An agent on AWS, in simulated time. No request leaves the test's process. */
export class ReportingAgent extends TestHost {
  public readonly root = "";
  public readonly settings: Record<string, string> = {};
  public readonly disk = new VolatileDisk(this.clock);
  public readonly watchers = new Map<string, (name: string) => void>();
  /** Method and URL of the requests to others than the metadata service. */
  public readonly requests: string[] = [];
  public metadata: Record<string, string> = {
    "instance-id": "i-1",
    "placement/region": "eu-west-1",
    "services/domain": "amazonaws.com",
    "iam/security-credentials/": "role",
    "iam/security-credentials/role": JSON.stringify(LOGIN),
  };
  /** Answers a request to AWS that has the right signature. An error has a `__type`. */
  public answer: (action: string, body: string) => object = () => ({});

  public watch = (folder: string, changed: (name: string) => void): (() => void) => {
    if (!this.disk.exists(folder)) throw new Error("ENOENT");
    this.watchers.set(folder, changed);
    return () => this.watchers.delete(folder);
  };

  /** Creates a file or folder with its parents, and wakes the watchers as inotify does. */
  public touch(path: string): void {
    if (!this.disk.exists(dirname(path))) this.touch(dirname(path));
    this.disk.makeFolder(path, 0o755);
    this.watchers.get(dirname(path))?.("");
  }

  public override web: Web = async ({ method, url, headers = {}, body = "" }) => {
    const path = /^http:\/\/169\.254\.169\.254\/latest\/(.*)/.exec(url)?.[1];
    if (path !== undefined) return this.answerMetadata(`${method} ${path}`, headers);
    this.requests.push(`${method} ${url}`);
    const answer =
      refusal({ method, url: "/", headers }, body) ?? this.answer(headers["x-amz-target"] ?? "", body);
    return { ok: !("__type" in answer), text: JSON.stringify(answer) };
  };

  /** A token is the time of its end. */
  private answerMetadata(request: string, headers: Readonly<Record<string, string>>) {
    const now = this.clock.elapsed();
    if (request === "PUT api/token")
      return { ok: true, text: String(now + Number(headers["x-aws-ec2-metadata-token-ttl-seconds"])) };
    const isValid = now < Number(headers["x-aws-ec2-metadata-token"]);
    const text = isValid ? this.metadata[request.replace("GET meta-data/", "")] : undefined;
    return { ok: text !== undefined, text: text ?? "status 404" };
  }
}
