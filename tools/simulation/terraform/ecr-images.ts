import { type Block, blocksOf, resourcesOf, type Template } from "../../stacks/template";

const PUSH = '/bin/push-image"';
const UPLOAD = '/bin/deploy-image"';

/**
 * Lets the masters keep the images that a stack would push to Amazon ECR, because the simulated AWS has no registry. The repositories
 * and the agents' rights are still created.
 *
 * @param stack is changed
 */
export function keepImagesOnMasters(stack: Template): void {
  for (const { args } of resourcesOf(stack, "null_resource")) {
    const commands = blocksOf(args.provisioner).map(
      (one) => (one["local-exec"] as Block | undefined)?.command,
    );
    if (!commands.some((command) => String(command).includes(PUSH))) continue;
    const { image } = args.triggers as { readonly image: string };
    // The resource is at …/Images/NAME/Resource.
    const name = (args["//"] as { metadata: { path: string } }).metadata.path.split("/").at(-2);
    const onMasters = `cdktf-mesos.local/${name}${image.slice(image.lastIndexOf(":"))}`;
    replaceIn(stack.resource?.null_resource, image, onMasters);
    replaceIn(stack.locals, image, onMasters);
    replaceIn(args, PUSH, UPLOAD);
  }
}

function replaceIn(value: unknown, text: string, replacement: string): void {
  if (typeof value !== "object" || value === null) return;
  for (const [key, inner] of Object.entries(value)) {
    if (typeof inner === "string") Object.assign(value, { [key]: inner.replaceAll(text, replacement) });
    else replaceIn(inner, text, replacement);
  }
}
