import { CloudError } from "../problem";
import type { Rules } from "../rules";
import { text } from "./checks";
import { ACCOUNT, arn, partitionOf } from "./naming";

/** @see https://docs.aws.amazon.com/AmazonECR/latest/APIReference/API_CreateRepository.html */
const NAME = /^[a-z0-9]+(?:(?:[._/]|__|-+)[a-z0-9]+)*$/;

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/ecr_repository */
export const ECR_REPOSITORY: Rules = {
  create: (object, world) => {
    const name = text(object.name) ?? "";
    if (!NAME.test(name)) {
      throw new CloudError("InvalidParameterException", `Invalid parameter at 'repositoryName': ${name}`);
    }
    if (world.cloud.get("aws_ecr_repository", name) !== undefined) {
      throw new CloudError(
        "RepositoryAlreadyExistsException",
        `The repository with name '${name}' already exists in the registry with id '${ACCOUNT}'`,
      );
    }
    const domain = partitionOf(world.region) === "aws-cn" ? "amazonaws.com.cn" : "amazonaws.com";
    return {
      id: name,
      arn: arn("ecr", world, `repository/${name}`),
      registry_id: ACCOUNT,
      repository_url: `${ACCOUNT}.dkr.ecr.${world.region}.${domain}/${name}`,
    };
  },
};
