/** Works with a repository in Amazon ECR through the AWS CLI. */
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import type { EcrRepository } from "../../../lib/contracts/image-build";
import { progress } from "../../terminal/print";
import { loginEnvironment, runAws } from "../aws-cli";
import type { Builder } from "./builder";

/** The images pushed last stay in any case: the new one, and three before it. */
const NEWEST_RETAINED = 4;
/** The most that one request can delete. */
const BATCH = 100;

export class Ecr {
  constructor(private readonly repository: EcrRepository) {}

  /** @throws Error if that cannot be found out */
  public has(tag: string): boolean {
    const { name, account } = this.repository;
    try {
      this.request("describe-images", "--image-ids", `imageTag=${tag}`);
      return true;
    } catch (error) {
      const { message } = error as Error;
      if (message.includes("ImageNotFoundException")) return false;
      throw new Error(
        `${name}: the AWS CLI cannot read the repository; give it credentials for the account ${account}, and deploy again:\n${message}`,
      );
    }
  }

  /** Pushes a built image, with a login that is only in a private folder. `docker login` would store it in the user's keychain. */
  public async push(builder: Builder, image: string, scratch: string): Promise<void> {
    const { authorizationData } = this.run("get-authorization-token") as {
      authorizationData: [{ authorizationToken: string }];
    };
    using login = fs.mkdtempDisposableSync(path.join(scratch, "login-"));
    const own = process.env.DOCKER_CONFIG || path.join(os.homedir(), ".docker");
    // Docker's configuration also says where its engine is, as with Docker Desktop.
    const hasContexts = builder.kind === "docker" && exists(`${own}/contexts`);
    if (hasContexts) fs.symlinkSync(`${own}/contexts`, `${login.path}/contexts`);
    const auths = { [image.replace(/\/.*/, "")]: { auth: authorizationData[0].authorizationToken } };
    const file = `${login.path}/config.json`;
    fs.writeFileSync(
      file,
      JSON.stringify({ auths, currentContext: hasContexts ? builder.outputOf("context", "show") : "" }),
    );
    const env = {
      DOCKER_CERT_PATH: process.env.DOCKER_CERT_PATH || own,
      DOCKER_CONFIG: login.path,
      REGISTRY_AUTH_FILE: file,
    };
    if (!(await builder.run(["push", image], env)))
      throw new Error(`${path.basename(image)}: the push to Amazon ECR has failed, see above`);
  }

  /** Deletes the versions that are neither among the newest nor retained. Tags that are no hashes are not ours. */
  public prune(retained: readonly string[]): void {
    const query = `sort_by(imageDetails, &imagePushedAt)[:-${NEWEST_RETAINED}].imageTags[]`;
    const tags = this.request("describe-images", "--query", query) as string[];
    const old = tags.filter((tag) => /^[0-9a-f]{16}$/.test(tag) && !retained.includes(tag)).slice(0, BATCH);
    if (old.length === 0) return;
    this.request("batch-delete-image", "--image-ids", ...old.map((tag) => `imageTag=${tag}`));
    progress(`${this.repository.name}: deleted old versions: ${old.join(" ")}`);
  }

  private request(...args: string[]): unknown {
    const { account, name } = this.repository;
    return this.run(...args, "--registry-id", account, "--repository-name", name);
  }

  private run(...args: string[]): unknown {
    return runAws(this.login(this.repository.roles), this.repository.region, ["ecr", ...args]);
  }

  /** Credentials that cannot assume a role may still have the right to the repository. Each request names its account. */
  private login(given: EcrRepository["roles"]): NodeJS.ProcessEnv {
    const { region, profile } = this.repository;
    const roles = given.flatMap(({ arn, sessionName, externalId, sourceIdentity }) =>
      arn
        ? {
            RoleArn: arn,
            RoleSessionName: sessionName || "cdktf-mesos",
            ExternalId: externalId || undefined,
            SourceIdentity: sourceIdentity || undefined,
          }
        : [],
    );
    try {
      return loginEnvironment({ region, provider: { profile, roles } });
    } catch {
      return this.login(given.slice(0, -1));
    }
  }
}
