import { sha256 } from "../../../lib/contracts/hash";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { progress } from "../../terminal/print";
import { Builder } from "./builder";
import { withLaunchers } from "./deploy/connection";
import { withBuildLock, promotedImage } from "./deploy-image";
import { runKind, oncePerRun } from "./terraform-run";

/**
 * Fails the removal of a service unless all new images of its stack can be built. Terraform removes resources without waiting for those
 * that it creates, so a renamed service would stop before its build has failed. A destroy builds nothing.
 */
export async function tryBuilds({ service, ...input }: ProvisionerInputs["try-builds"]): Promise<void> {
  const hash = sha256(JSON.stringify(input)).slice(0, 16);
  const passes = async () => {
    try {
      if (input.builds.length > 0 && runKind() !== "destroy") await buildNewImages(input);
      return true;
    } catch (error) {
      progress((error as Error).message);
      return false;
    }
  };
  if (!(await oncePerRun(`builds-${hash}`, passes)))
    throw new Error(
      `${service} was not removed, because an image could not be built; fix the build, and deploy again`,
    );
}

async function buildNewImages(input: Omit<ProvisionerInputs["try-builds"], "service">): Promise<void> {
  let known: string[] = [];
  await withLaunchers(input, async ({ launchers }) => {
    known = (await launchers.results("known-images", {})).flat();
  });
  for (const build of input.builds) {
    if (promotedImage(build) !== undefined || known.some((image) => image.endsWith(`:${build.tag}`)))
      continue;
    const builder = Builder.choose();
    await withBuildLock(build, () => builder.try(build));
  }
}
