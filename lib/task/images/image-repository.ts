import { EcrRepository as AwsRepository } from "@cdktf/provider-aws/lib/ecr-repository";
import { Construct } from "constructs";
import { awsProviderOf } from "../../private/aws-provider";
import { tags } from "../../private/tags";
import type { EcrRepository } from "../../contracts/image-build";

/** A private repository in Amazon ECR for the versions of one image. A destroy removes it with its images. */
export class ImageRepository extends Construct {
  /** The input by which a provisioner finds it. */
  public readonly provisionerInput: EcrRepository;

  constructor(scope: Construct, id: string, clusterName: string, imageName: string) {
    super(scope, id);
    const repository = new AwsRepository(this, "Resource", {
      name: `${clusterName}/${imageName}`,
      // Agents keep an image by its tag, so a tag must always mean the same files.
      imageTagMutability: "IMMUTABLE",
      imageScanningConfiguration: { scanOnPush: true },
      forceDelete: true,
      tags: tags(clusterName, imageName),
    });
    const provider = awsProviderOf(this);
    const roles = Array.isArray(provider?.assumeRole) ? provider.assumeRole : [];
    this.provisionerInput = {
      url: repository.repositoryUrl,
      account: repository.registryId,
      region: repository.region,
      name: repository.name,
      profile: provider?.profile,
      roles: roles.map(({ roleArn: arn, sessionName, externalId, sourceIdentity }) => ({
        arn,
        sessionName,
        externalId,
        sourceIdentity,
      })),
    };
  }
}
