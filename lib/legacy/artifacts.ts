// Needed by releases up to 0.3.0, whose agents downloaded Mesos-DNS.
import {
  type Artifact,
  type ArtifactName as CurrentName,
  ARTIFACTS as CURRENT,
  aventer,
} from "../machine/artifacts";

export * from "../machine/artifacts";

/** Mesosphere's last Mesos-DNS. */
export const MESOSPHERE_DNS_URL =
  "https://github.com/mesosphere/mesos-dns/releases/download/v0.6.0/mesos-dns-v0.6.0-linux-amd64";

/** The components of machines, with Mesos-DNS. */
export type ArtifactName = CurrentName | "mesosDns";

/** Their sources. */
export const ARTIFACTS: Readonly<Record<ArtifactName, Artifact>> = {
  ...CURRENT,
  mesosDns: {
    version: "0.9.0",
    licence: "Apache-2.0",
    routes: [...aventer("mesos-dns", "0.9.0* 0.10.1* 0.9.*"), { kind: "download", url: MESOSPHERE_DNS_URL }],
  },
};

/** A default source that a cluster cannot use. */
export interface UnusableRoute {
  readonly kind: "unusable";
  readonly url: string;
  readonly reason: string;
}
