import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EcrRepository } from "@cdktf/provider-aws/lib/ecr-repository";
import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import type { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { Aspects, type TerraformStack } from "cdktf";

import {
  HostCluster,
  ImageStore,
  type IMesosCluster,
  MesosJob,
  MesosTask,
  SecurityGuard,
  TaskImage,
} from "../../lib";
import { storeImagesOnMasters } from "../../simulation/terraform/ecr-images";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { allResources, type Block, configurationOf, resourcesById, resourcesOf } from "../support/template";
import { runsStep } from "../support/steps";

const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-test-"));
writeFileSync(join(folder, "Dockerfile"), "FROM scratch\n");
afterAll(() => rmSync(folder, { recursive: true }));

const image = (store: ImageStore): string => TaskImage.fromFolder(folder, { name: "web", store });

function declare(stack: TerraformStack, cluster: IMesosCluster, store: ImageStore, jobStore = store): void {
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: image(store) });
  new MesosJob(stack, "Job", { cluster, jobName: "job", image: image(jobStore) });
}

function blockOf(stack: TerraformStack, id: RegExp): Block {
  return allResources(stack).find((one) => one.type === "null_resource" && id.test(one.id))?.block;
}

describe("ImageStore.ECR", () => {
  const stack = testStack();
  (stack.node.findChild("Aws") as AwsProvider).profile = "team";
  Aspects.of(stack).add(new SecurityGuard());
  declare(stack, testCluster(stack), ImageStore.ECR);

  it("pushes to one repository before tasks and jobs start, and lets the agents pull", () => {
    const [id] = Object.keys(resourcesById(stack, EcrRepository));
    const at = (attribute: string) => `\${aws_ecr_repository.${id}.${attribute}}`;
    const { triggers, provisioner } = blockOf(stack, /Images_web/);

    expect(resourcesOf(stack, EcrRepository)).toMatchObject([
      { name: "demo/web", force_delete: true, image_tag_mutability: "IMMUTABLE" },
    ]);
    expect(triggers.image.replace(/:[0-9a-f]{16}$/, "")).toBe(at("repository_url"));
    const ecr = {
      url: at("repository_url"),
      account: at("registry_id"),
      region: at("region"),
      profile: "team",
    };
    expect(provisioner).toEqual([
      runsStep("deploy-image", { ecr, build: { tag: triggers.image.slice(-16) } }),
    ]);
    expect(resourcesOf(stack, IamRolePolicy)).toMatchObject([
      { policy: expect.stringContaining(triggers.image) },
    ]);
    for (const user of [/^Web_/, /^Job_Version_/]) {
      expect(Object.values(blockOf(stack, user).triggers)).toContain(triggers.image);
    }
    for (const user of [/^Web_/, /^Job_(?!Version)/]) {
      expect(String(blockOf(stack, user).depends_on)).toMatch(/ImageRights.*Images_web/);
    }
  });

  it("is replaced by the masters in a rehearsal, which still creates the repository", () => {
    const template = stack.toTerraform();
    storeImagesOnMasters(template);
    const { null_resource: scripts, aws_ecr_repository: repositories } = template.resource;
    const text = JSON.stringify([scripts, template.locals]);

    expect(text).not.toMatch(/repository_url/);
    expect(text).toMatch(/"image":"cdktf-mesos\.local\/web:[0-9a-f]{16}"/);
    expect(repositories).toMatchObject(configurationOf(stack).resource.aws_ecr_repository);
  });

  it("is refused without roles of the agents, and beside the same name in another store", () => {
    const attempt =
      (cluster: (stack: TerraformStack) => IMesosCluster, store: ImageStore, jobStore?: ImageStore) => () => {
        const other = testStack();
        declare(other, cluster(other), store, jobStore);
      };
    const hosts = (scope: TerraformStack) =>
      new HostCluster(scope, "Hosts", {
        clusterName: "demo",
        masters: [{ host: "192.0.2.1" }],
        agents: [{ host: "192.0.2.2" }],
        ssh: { privateKeyFile: "/keys/demo", user: "admin" },
      });
    const withRoles = (scope: TerraformStack) =>
      importedCluster(scope, { agentRoleArns: ["arn:aws:iam::123456789012:role/agents"] });
    const refusal =
      "test/Web: 'image.store' must be ImageStore.MASTERS on hosts of your own, got ImageStore.ECR";

    expect(attempt(hosts, ImageStore.ECR)).toThrow(refusal);
    expect(attempt(importedCluster, ImageStore.ECR)).toThrow(refusal);
    expect(attempt(withRoles, ImageStore.ECR, ImageStore.MASTERS)).toThrow(
      "test/Job: 'image' must have a name of its own",
    );
    expect(attempt(withRoles, "s3" as ImageStore)).toThrow(
      `'image.store' must be ImageStore.MASTERS or ImageStore.ECR, got "s3"`,
    );
  });
});
