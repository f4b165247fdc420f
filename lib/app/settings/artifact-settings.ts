import { isObject } from "../../contracts/attempt";
import { type AptPackage, ArtifactSource, type DownloadOptions } from "../../machine/artifact-source";
import type { NodeArtifacts } from "../../machine/setup/machine-artifacts";
import type { NodeOptions } from "../../machine/setup/machine-options";
import { type Keys, listOf, objectOf, optional, settingRefusal } from "./kinds";

/** Sources from which machines install their components, as set in cdktf.json. */
export type ArtifactSettings = Pick<NodeOptions, "artifacts" | "artifactMirror" | "artifactFolder">;

/** Fields of a source in JSON. Each kind reads only those that it needs or may have. */
type Fields = Omit<AptPackage, "packageName"> & DownloadOptions & Record<"package" | "image", string>;

/** A kind of source: its fields in JSON, and the source they describe. */
interface Kind {
  readonly needs: readonly string[];
  readonly mayHave: readonly string[];
  readonly source: (fields: Fields) => ArtifactSource;
}

const KINDS: ReadonlyMap<unknown, Kind> = new Map(
  Object.entries<Kind>({
    distribution: {
      needs: ["package"],
      mayHave: [],
      source: (fields) => ArtifactSource.distribution(fields.package),
    },
    apt: {
      needs: ["package", "url", "keyUrl", "keyFingerprint"],
      mayHave: ["version"],
      source: ({ package: packageName, version, url, keyUrl, keyFingerprint }) =>
        ArtifactSource.apt({ packageName, version, url, keyUrl, keyFingerprint }),
    },
    download: {
      needs: ["url"],
      mayHave: ["sha256", "allowUnverified"],
      source: ({ url, ...options }) => ArtifactSource.download(url, options),
    },
    image: { needs: ["image"], mayHave: [], source: (fields) => ArtifactSource.image(fields.image) },
    onImage: { needs: [], mayHave: [], source: () => ArtifactSource.onImage() },
  }),
);

function readSource(json: unknown, place: string): ArtifactSource {
  const { kind, ...fields } = isObject(json) ? json : {};
  const known = KINDS.get(kind);
  if (known === undefined) {
    throw settingRefusal(place, `be an object whose kind is one of ${[...KINDS.keys()].join(", ")}`, json);
  }
  const { needs, mayHave, source } = known;
  const isWhole = needs.every((name) => name in fields);
  const isKnown = Object.entries(fields).every(
    ([name, value]) =>
      [...needs, ...mayHave].includes(name) &&
      typeof value === (name === "allowUnverified" ? "boolean" : "string"),
  );
  if (!isWhole || !isKnown) throw settingRefusal(place, shape(known), json);
  return source(fields as unknown as Fields);
}

function shape({ needs, mayHave }: Kind): string {
  const optional = mayHave.length === 0 ? "" : `, and may have ${mayHave.join(", ")}`;
  return needs.length === 0 ? "have nothing but its kind" : `have ${needs.join(", ")}${optional}`;
}

const SOURCE_LIST = optional(listOf({ read: readSource }, "a list of sources"));

const COMPONENTS: Keys<NodeArtifacts> = {
  mesos: SOURCE_LIST,
  weaveImages: SOURCE_LIST,
  zooKeeper: SOURCE_LIST,
  node: SOURCE_LIST,
};

/** `artifacts`: where machines get each program from. */
export const SOURCES = objectOf(
  "artifacts",
  COMPONENTS,
  `an object with lists of sources by the names ${Object.keys(COMPONENTS).join(", ")}`,
);
