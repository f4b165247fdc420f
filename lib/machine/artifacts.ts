import type { AptRoute, ArtifactName, ArtifactRoute, DownloadRoute } from "../contracts/artifact-route";

/** A component that machines download. */
export interface Artifact {
  /** The version that we test; `undefined` if the distribution decides it. */
  readonly version?: string;
  /** SPDX identifier. */
  readonly licence: string;
  /** Sources, tried in this order until one works. */
  readonly routes: readonly ArtifactRoute[];
}

const AVENTER_KEY = "BA227EBC312D2E43498A533963F8CEE149ACA59E";

/**
 * These have the same flags, paths and endpoints, as far as we use them. The tested one comes first.
 *
 * 1.12.0 does not: its master answers `GET_TASKS` with tasks in another form, without the reason and message of their states.
 */
const MESOS_VERSIONS = "1.11.0-0.9.0* 1.11.0-0.8.0* 1.11.0-0.7.1*";
const MESOS = { kind: "apt", package: "aventer-mesos", version: MESOS_VERSIONS } as const;

/**
 * The Toil project's copies of AVENTER's repositories for Ubuntu. They are ordinary web folders: nothing checks the hashes in their URLs.
 *
 * @see https://github.com/DataBiosphere/toil/blob/master/docker/Dockerfile.py
 */
const COPIES = "https://public.gi.ucsc.edu/cgl/ci/toil/dependencies/ipfs";
const NEW_COPY = `${COPIES}/QmUFzRvWmw6uJihmUjximxLz2gqEJv52YS8A3keHYNZxzF`;
const OLD_COPY = `${COPIES}/Qmcd6B5gS42p99BzKjNsWuBJ9X4dEk7JEh7N9Hr6EYMzfn`;

const NODE_VERSION = "26.15.1";
const NODE_JS = `https://nodejs.org/dist/v${NODE_VERSION}/node-v${NODE_VERSION}-linux`;

/**
 * The official builds of Node, by the output of `uname -m`. Only hosts that we have not set up can have an Arm processor.
 *
 * The checksums are those of the release's announcement. Hermit's and node-build's definitions have the same.
 *
 * @see https://github.com/nodejs/nodejs.org/blob/main/apps/site/pages/en/blog/release/v26.15.1.md
 * @see https://github.com/cashapp/hermit-packages/blob/master/node.hcl
 * @see https://github.com/nodenv/node-build/blob/main/share/node-build/26.15.1
 */
export const NODE_JS_DOWNLOADS: Readonly<Record<"x86_64" | "aarch64", DownloadRoute>> = {
  x86_64: {
    kind: "download",
    url: `${NODE_JS}-x64.tar.gz`,
    sha256: "1866b4e5a0116e006cdffd40c32980429760613406df18fa5e8900efd0a662cd",
  },
  aarch64: {
    kind: "download",
    url: `${NODE_JS}-arm64.tar.gz`,
    sha256: "445cbe20f8dd106dabd470c81bcb0f7758684dac81dc2b68dffcb8af6de927b5",
  },
};

/**
 * Everything that machines download when they are set up, with fixed versions. Only this file has downloads in the library.
 *
 * @see https://github.com/m3scluster/clusterd for Mesos
 * @see https://github.com/AVENTER-UG/weave and https://github.com/rajch/weave for Weave
 */
export const ARTIFACTS: Readonly<Record<ArtifactName, Artifact>> = {
  mesos: {
    version: "1.11.0-0.9.0",
    licence: "Apache-2.0",
    routes: [
      ...aventer(),
      // The newer copy may have no index.
      {
        kind: "download",
        url: `${NEW_COPY}/rpm.aventer.biz/Ubuntu/noble/pool/main/a/aventer-mesos/aventer-mesos_1.11.0-0.9.0.ubuntu2404_amd64.deb`,
        codename: "noble",
      },
    ],
  },
  weaveImages: {
    version: "3.0.2",
    licence: "Apache-2.0",
    routes: [
      { kind: "image", image: "avhost/weave:3.0.2" },
      { kind: "image", image: "rajchaudhuri/weave:2.9.0" },
    ],
  },
  zooKeeper: { licence: "Apache-2.0", routes: [{ kind: "distribution", package: "zookeeper" }] },
  node: { version: NODE_VERSION, licence: "MIT", routes: [NODE_JS_DOWNLOADS.x86_64] },
};

/**
 * Sources of Mesos from AVENTER's repositories: all with their key, and then all without it, over HTTPS.
 *
 * The one for Debian comes first, or Debian 12 would take the package for Ubuntu 22.04 although it has one of its own. Without the key, the
 * copies come last, because their owners could change them unnoticed.
 */
function aventer(): AptRoute[] {
  const own = (path: string) => [`http://rpm.aventer.biz/${path}`, "https://www.aventer.biz"] as const;
  const copy = (root: string) => [`${root}/rpm.aventer.biz/Ubuntu`, `${root}/www.aventer.biz`] as const;
  const [debian, ubuntu, newer, older] = [own("Debian/"), own("Ubuntu"), copy(NEW_COPY), copy(OLD_COPY)];

  return [
    ...[debian, newer, ubuntu, older].map(([url, site]) => ({
      ...MESOS,
      url,
      keyUrl: `${site}/assets/support_aventer.asc`,
      keyFingerprint: AVENTER_KEY,
    })),
    ...[debian, ubuntu, newer, older].map(([url]) => ({ ...MESOS, url: url.replace(/^http:/, "https:") })),
  ];
}
