/** Every key at the top of a Compose file, with its shape and what becomes of it. */
import {
  supported,
  flag,
  ignored,
  listOf,
  mappingOf,
  ignoredWithWarning,
  object,
  oneOrMore,
  orText,
  path,
  refused,
  type Shape,
  text,
} from "./shapes";
import { SERVICE } from "./service-keys";
import { membersOf } from "./tree";

const LABELS = ignored("labels", "no tool reads them");

const flagOrObject: Shape = {
  read: (tree, ...rest) => (membersOf(tree).size > 0 ? tree : flag.read(tree, ...rest)),
  replaces: true,
};

const volume = object({
  name: supported(text, "the name of its folder"),
  driver: supported(text, "only `local`"),
  external: supported(
    flagOrObject,
    "its services start only [once it has data](../compose.md#external-volumes)",
  ),
  ...refused(
    "driver_opts",
    "a volume is a folder on an agent; remove it to start empty, or mount the folder itself, as in ./data:/data, to upload its files",
  ),
  ...LABELS,
});

const network = object({
  ...ignored(
    "name driver driver_opts ipam enable_ipv4 enable_ipv6 attachable",
    "all tasks are on the cluster's network",
  ),
  ...ignoredWithWarning(
    "external",
    "its services cannot reach those of other applications; connect them with the property links",
  ),
  internal: supported(flag, "[no connections out of the cluster](compose.md#restrictions)"),
  ...LABELS,
});

/** A secret or a config. */
const SOURCES = {
  file: supported(path, "its content"),
  environment: supported(text, "its content"),
  ...refused(
    "external driver driver_opts template_driver",
    "Docker does not keep it here; write file or environment",
  ),
  ...ignored("name", "its key names it"),
  ...LABELS,
};

const paths = oneOrMore(listOf(path));

const include = orText(
  object({ path: supported(paths), env_file: supported(paths), project_directory: supported(path) }),
  (file) => ({ path: file }),
);

/** The shape of a whole file. */
export const FILE: Shape = object({
  services: supported(mappingOf(SERVICE), "tasks and jobs"),
  volumes: supported(mappingOf(volume), "[folders of a volume](../compose.md#data-and-files)"),
  networks: supported(mappingOf(network), "[`networks`](../isolation.md)"),
  secrets: supported(mappingOf(object(SOURCES)), "secret `files`"),
  configs: supported(mappingOf(object({ ...SOURCES, content: supported(text, "its content") })), "`files`"),
  include: supported(listOf(include), "read as by Compose, from local files"),
  name: supported(text, "`COMPOSE_PROJECT_NAME`; tasks are named by `applicationName`"),
  ...ignored("version", "Compose ignores it too"),
  ...refused("models", "it needs a plugin of Docker; run the program as a service with an image"),
});
