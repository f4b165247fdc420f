import { FOLDER_REGISTRY } from "../../lib/contracts/image-build";
import {
  changeProvisioners,
  resourcesOf,
  localProvisionersIn,
  type Template,
} from "../../client/stacks/template";

/**
 * Lets the masters store the images that a stack would push to Amazon ECR, because the simulated AWS has no registry. The repositories
 * and the agents' rights are still created.
 *
 * @param stack is changed
 */
export function storeImagesOnMasters(stack: Template): void {
  for (const { args } of resourcesOf(stack, "null_resource")) {
    const [provisioner] = localProvisionersIn(args);
    if (provisioner?.name !== "deploy-image" || provisioner.input.ecr === undefined) continue;
    const { build, ecr } = provisioner.input;
    changeProvisioners(args, ["deploy-image"], () => ({ ecr: undefined }));
    for (const part of [stack.resource?.null_resource, stack.locals])
      replaceIn(part, `${ecr.url}:${build.tag}`, `${FOLDER_REGISTRY}/${build.name}:${build.tag}`);
  }
}

function replaceIn(value: unknown, text: string, replacement: string): void {
  if (typeof value !== "object" || value === null) return;
  for (const [key, inner] of Object.entries(value)) {
    if (typeof inner === "string") Object.assign(value, { [key]: inner.replaceAll(text, replacement) });
    else replaceIn(inner, text, replacement);
  }
}
