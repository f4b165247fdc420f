/** Releases up to 0.4.0 write no metadata into their stacks, so this infers it from the text of their provisioners. */
import { AMENDMENTS_FILE } from "../../../lib/contracts/amendment-format";
import type { BuiltImage, RelatedTasks, ResourceMetadata } from "../../../lib/contracts/resource-metadata";
import { allResourcesOf, type Block, environmentsIn, provisionersIn, type Template } from "../template";

/** The metadata of each resource of such a stack, by its address. */
export function inferMetadata(template: Template): Map<string, ResourceMetadata> {
  const resources = allResourcesOf(template);
  const blocks = resources.map(({ args }) => args);
  const infer = (block: Block): ResourceMetadata => ({
    keyFiles: environmentsIn(block)
      .flatMap(keyFilesIn)
      .filter((file) => file !== "" && !/\$\{(?:self|each)\./.test(file)),
    uploadFolder: matchCommand(block, /\/bin\/upload-files"? upload (\S+)$/)?.[1],
    image: matchCommand(block, /\/bin\/(?:deploy|push)-image\b/) && builtImage(block, blocks),
    amendments: relatedTasks(block),
    declaresAliases: matchCommand(block, /\/bin\/declare-aliases\b/) && true,
  });
  return new Map(resources.map(({ address, args }) => [address, infer(args)]));
}

function matchCommand(block: Block, pattern: RegExp): RegExpExecArray | undefined {
  return provisionersIn(block, "local-exec")
    .map(({ command }) => pattern.exec(String(command)))
    .find((match) => match !== null);
}

/** The name of a repository in Amazon ECR may not be known yet, so the tag identifies an image. */
function builtImage({ triggers }: Block, blocks: readonly Block[]): BuiltImage {
  const tag = String((triggers as Block | undefined)?.image).replace(/.*:/, ":");
  const builds = blocks.flatMap(environmentsIn).flatMap(({ IMAGES }) => IMAGES?.split(" ") ?? []);
  return {
    build: builds.find((word) => word.includes(`${tag}=`)),
    tasks: blocks.flatMap((block) => {
      const name = matchCommand(block, /\/bin\/(?:start-service"?|deploy-job"? install) (\S+)/)?.[1];
      return name !== undefined && JSON.stringify(block).includes(tag) ? name : [];
    }),
  };
}

/** The lines may contain Terraform expressions, so they cannot be parsed as JSON. */
function relatedTasks(block: Block): RelatedTasks[] | undefined {
  const file = provisionersIn(block, "file").find((one) => String(one.destination).endsWith(AMENDMENTS_FILE));
  if (file === undefined) return undefined;
  return [...String(file.content).matchAll(/^(\S+) (.*)$/gm)].flatMap(([, task = "", text = ""]) => {
    const restarts = /"restarts":"([^"]*)"/.exec(text)?.[1]?.split(" ") ?? [];
    const sharers = /"sharers":\{[^}]*\}/.exec(text)?.[0].match(/[\w-]+(?="[,\]])/g) ?? [];
    const related = [...restarts, ...sharers];
    return related.length === 0 ? [] : { task, related };
  });
}

/** `logins.sh` in the library describes the lists. */
function keyFilesIn(environment: Partial<Record<string, string>>): string[] {
  const {
    PRIVATE_KEY_FILE = "",
    OTHER_KEY_FILES = "",
    SSH_KEY_FILE = "",
    SSH_HOSTS,
    SSH_BASTION,
  } = environment;
  const listed = `${SSH_HOSTS} ${SSH_BASTION}`
    .replace(/\$\{replace\((\S+), " ", "%20"\)\}/g, "$${$1}")
    .replace(/\$\{[^}]*\}/g, (expression) => expression.replace(/[ /]/g, ""))
    .split(" ")
    .map((entry, index, { length }) =>
      entry
        .split("/")
        .slice(index === length - 1 ? 2 : 5)
        .join("/")
        .replaceAll("%20", " "),
    );
  return [PRIVATE_KEY_FILE, ...OTHER_KEY_FILES.split("\n"), SSH_KEY_FILE, ...listed];
}
