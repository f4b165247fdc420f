import { EcrRepository as AwsRepository } from "@cdktf/provider-aws/lib/ecr-repository";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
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
    const profile = profileOf(TerraformStack.of(this));
    this.url = repository.repositoryUrl;
    this.environment = {
      ECR_ACCOUNT: repository.registryId,
      ECR_REGION: repository.region,
      ECR_REPOSITORY: repository.name,
      ...(profile !== undefined && { ECR_PROFILE: profile }),
    };
  }
}

/** The profile of the stack's default AWS provider. */
function profileOf(stack: TerraformStack): string | undefined {
  const providers = stack.allProviders().filter((provider) => provider instanceof AwsProvider);
  return providers.find(({ alias }) => alias === undefined)?.profile;
}
