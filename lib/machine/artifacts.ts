import type { AptRoute, ArtifactRoute, DownloadRoute } from "./artifact-route";

/** A component that machines download. */
export interface Artifact {
  /** `undefined` if the distribution decides the version. */
  readonly version?: string;
  /** SPDX identifier. */
  readonly licence: string;
  /** Sources, tried in this order until one works. */
  readonly routes: readonly ArtifactRoute[];
}

/** Components of machines, by the names used in properties, in settings and on the machines. */
export type ArtifactName = "mesos" | "weaveImages" | "zooKeeper";

const AVENTER_KEY = "BA227EBC312D2E43498A533963F8CEE149ACA59E";

/** 0.8.0 and 0.9.0 change logging, the Docker containerizer and the web UI, but no flag, path or endpoint that we use. */
const MESOS_VERSIONS = "1.11.0-0.7.1* 1.11.0-0.8.0* 1.11.0-0.9.0*";
const MESOS = { kind: "apt", package: "aventer-mesos", version: MESOS_VERSIONS } as const;

/**
 * The Toil project's copy of AVENTER's repositories for Ubuntu. It is an ordinary web folder: nothing checks the hash in its URL, and it
 * has moved before.
 *
 * @see https://github.com/DataBiosphere/toil/blob/master/docker/Dockerfile.py
 */
const COPY =
  "https://public.gi.ucsc.edu/cgl/ci/toil/dependencies/ipfs/Qmcd6B5gS42p99BzKjNsWuBJ9X4dEk7JEh7N9Hr6EYMzfn";

/**
 * Everything that machines download when they are set up, with fixed versions. Only this file has downloads in the library.
 *
 * @see https://github.com/m3scluster/clusterd for Mesos
 * @see https://github.com/AVENTER-UG/weave for Weave
 */
export const ARTIFACTS: Readonly<Record<ArtifactName, Artifact>> = {
  mesos: {
    version: "1.11.0-0.7.1",
    licence: "Apache-2.0",
    routes: [
      ...aventer(),
      // Debian 12 lacks the libraries of Ubuntu 24.04. The package for Ubuntu 22.04 declares the same ones as that for Debian 12:
      // https://github.com/m3scluster/clusterd/blob/v1.11.0-0.9.0/CMakeLists.txt
      { ...MESOS, url: `${COPY}/rpm.aventer.biz/Ubuntu`, codename: "jammy" },
    ],
  },
  weaveImages: {
    version: "3.0.2",
    licence: "Apache-2.0",
    routes: [{ kind: "image", image: "avhost/weave:3.0.2" }],
  },
  zooKeeper: { licence: "Apache-2.0", routes: [{ kind: "distribution", package: "zookeeper" }] },
};

const NODE_JS = "https://nodejs.org/dist/v22.22.0/node-v22.22.0-linux";

/**
 * Node (MIT) for the launcher, by the output of `uname -m`. A master downloads it only if it has none and its distribution has no
 * recent package. This comes with a deploy, so it takes no room in user-data.
 *
 * @see https://nodejs.org/dist/v22.22.0/SHASUMS256.txt
 */
export const NODE_JS_DOWNLOADS: Readonly<Record<string, DownloadRoute>> = {
  x86_64: {
    kind: "download",
    url: `${NODE_JS}-x64.tar.gz`,
    sha256: "c33c39ed9c80deddde77c960d00119918b9e352426fd604ba41638d6526a4744",
  },
  aarch64: {
    kind: "download",
    url: `${NODE_JS}-arm64.tar.gz`,
    sha256: "25ba95dfb96871fa2ef977f11f95ea90818c8fa15c0f2110771db08d4ba423be",
  },
};

/**
 * Sources of Mesos from AVENTER's repositories. We know of no copy of the repository for Debian, whose path has no code name.
 *
 * Their key expires every two years. So they are all tried again without it, over HTTPS, which then protects them like a download.
 * The copy comes last then, because its owners could change it unnoticed. After a wrong key or signature, machines try no other source.
 */
function aventer(): AptRoute[] {
  const copy = [`${COPY}/rpm.aventer.biz/Ubuntu`, `${COPY}/www.aventer.biz`] as const;
  const own = [
    ["http://rpm.aventer.biz/Ubuntu", "https://www.aventer.biz"],
    ["http://rpm.aventer.biz/Debian/", "https://www.aventer.biz"],
  ] as const;

  return [
    ...[copy, ...own].map(([url, site]) => ({
      ...MESOS,
      url,
      keyUrl: `${site}/assets/support_aventer.asc`,
      keyFingerprint: AVENTER_KEY,
    })),
    ...[...own, copy].map(([url]) => ({ ...MESOS, url: url.replace(/^http:/, "https:") })),
  ];
}
