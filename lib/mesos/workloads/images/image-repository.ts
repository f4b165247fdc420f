import { EcrRepository as AwsRepository } from "@cdktf/provider-aws/lib/ecr-repository";
import type { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { Construct } from "constructs";
import { awsProviderOf } from "../../../private/aws-provider";
import { tags } from "../../../private/tags";

/** Properties for `ImageRepository`. */
export interface ImageRepositoryProps {
  readonly clusterName: string;
  readonly imageName: string;
}

/** A private repository in Amazon ECR for the versions of one image. A destroy removes it with its images. */
export class ImageRepository extends Construct {
  /** Name of its images, without a tag. */
  public readonly url: string;
  /** Variables by which `push-image` finds it. */
  public readonly environment: Readonly<Record<string, string>>;

  constructor(scope: Construct, id: string, { clusterName, imageName }: ImageRepositoryProps) {
    super(scope, id);
    const repository = new AwsRepository(this, "Resource", {
      name: `${clusterName}/${imageName}`,
      // Agents keep an image by its tag, so a tag must always mean the same files.
      imageTagMutability: "IMMUTABLE",
      imageScanningConfiguration: { scanOnPush: true },
      forceDelete: true,
      tags: tags(clusterName, imageName),
    });
    this.url = repository.repositoryUrl;
    this.environment = {
      ECR_ACCOUNT: repository.registryId,
      ECR_REGION: repository.region,
      ECR_REPOSITORY: repository.name,
      ...loginOf(awsProviderOf(this)),
    };
  }
}

/** The profile and the roles of a provider, as `ecr.sh` reads them. Its keys stay out, because they are secret. */
function loginOf(provider: AwsProvider | undefined): Record<string, string> {
  const roles = Array.isArray(provider?.assumeRole) ? provider.assumeRole : [];
  const variables = [
    ["ECR_PROFILE", provider?.profile],
    ["ECR_ROLES", roles.length === 0 ? undefined : String(roles.length)],
    ...roles.flatMap((role, index) => [
      [`ECR_ROLE_${index}`, role.roleArn],
      [`ECR_SESSION_${index}`, role.sessionName],
      [`ECR_EXTERNAL_ID_${index}`, role.externalId],
      [`ECR_SOURCE_IDENTITY_${index}`, role.sourceIdentity],
    ]),
  ];
  return Object.fromEntries(variables.filter(([, value]) => value !== undefined));
}
