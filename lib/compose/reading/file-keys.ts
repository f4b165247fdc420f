/** Every key at the top of a Compose file, with its shape and what becomes of it. */
import {
  carried,
  flag,
  idle,
  listOf,
  mappingOf,
  missed,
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

const LABELS = idle("labels", "no tool reads them");

const flagOrObject: Shape = {
  read: (tree, ...rest) => (membersOf(tree).size > 0 ? tree : flag.read(tree, ...rest)),
  replaces: true,
};

const volume = object({
  name: carried(text, "the name of its folder"),
  driver: carried(text, "only `local`"),
  external: carried(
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
  ...idle(
    "name driver driver_opts ipam enable_ipv4 enable_ipv6 attachable",
    "all tasks are on the cluster's network",
  ),
  ...missed("external", "a network belongs to one application; reach others with the property links"),
  internal: carried(flag, "[no connections out of the cluster](compose.md#restrictions)"),
  ...LABELS,
});

/** A secret or a config. */
const SOURCES = {
  file: carried(path, "its content"),
  environment: carried(text, "its content"),
  ...refused(
    "external driver driver_opts template_driver",
    "Docker does not keep it here; write file or environment",
  ),
  ...idle("name", "its key names it"),
  ...LABELS,
};

const paths = oneOrMore(listOf(path));

const include = orText(
  object({ path: carried(paths), env_file: carried(paths), project_directory: carried(path) }),
  (file) => ({ path: file }),
);

/** The shape of a whole file. */
export const FILE: Shape = object({
  services: carried(mappingOf(SERVICE), "tasks and jobs"),
  volumes: carried(mappingOf(volume), "[folders of a volume](../compose.md#data-and-files)"),
  networks: carried(mappingOf(network), "[`networks`](../isolation.md)"),
  secrets: carried(mappingOf(object(SOURCES)), "secret `files`"),
  configs: carried(mappingOf(object({ ...SOURCES, content: carried(text, "its content") })), "`files`"),
  include: carried(listOf(include), "read as by Compose, from local files"),
  name: carried(text, "`COMPOSE_PROJECT_NAME`; tasks are named by `applicationName`"),
  ...idle("version", "Compose ignores it too"),
  ...refused("models", "it needs a plugin of Docker; run the program as a service with an image"),
});
