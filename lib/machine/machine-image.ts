import { DataAwsAmi } from "@cdktf/provider-aws/lib/data-aws-ami";
import { DataAwsPartition } from "@cdktf/provider-aws/lib/data-aws-partition";
import { Fn, Token } from "cdktf";
import type { Construct } from "constructs";
import { validateIdentifier } from "../private/value-checks";

/** Accounts that publish images, by AWS partition: commercial regions, GovCloud and China share none. */
type Publishers = Readonly<Record<string, string>>;

/** @see https://documentation.ubuntu.com/aws/aws-how-to/instances/find-ubuntu-images/ */
const CANONICAL: Publishers = { aws: "099720109477", "aws-us-gov": "513442679011", "aws-cn": "837727238323" };

/** @see https://wiki.debian.org/Cloud/AmazonEC2Image */
const DEBIAN: Publishers = { aws: "136693071363" };

/** Machine image (AMI) of the nodes: always amd64, because Mesos, Weave and Sock Shop are built for nothing else. */
export class MachineImage {
  /** Ubuntu 24.04 LTS: the newest image from Canonical when a machine is created. */
  public static ubuntu2404(): MachineImage {
    return new MachineImage("ubuntu", "noble", (scope) =>
      lookUp(scope, CANONICAL, "ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-*"),
    );
  }

  /** Ubuntu 26.04 LTS: the newest image from Canonical when a machine is created. */
  public static ubuntu2604(): MachineImage {
    return new MachineImage(
      "ubuntu",
      "resolute",
      (scope) => lookUp(scope, CANONICAL, "ubuntu/images/hvm-ssd-gp3/ubuntu-resolute-26.04-amd64-server-*"),
      false,
    );
  }

  /**
   * Debian 12: the newest image from the Debian project when a machine is created. In GovCloud and China, copy an image to
   * your account and use `fromId`.
   */
  public static debian12(): MachineImage {
    return new MachineImage("admin", "bookworm", (scope) => lookUp(scope, DEBIAN, "debian-12-amd64-*"));
  }

  /**
   * Debian 13: the newest image from the Debian project when a machine is created. In GovCloud and China, copy an image to
   * your account and use `fromId`.
   */
  public static debian13(): MachineImage {
    return new MachineImage("admin", "trixie", (scope) => lookUp(scope, DEBIAN, "debian-13-amd64-*"));
  }

  /**
   * An image of your own: amd64, with cloud-init, systemd and an SSH server.
   *
   * @param imageId `ami-…`
   * @param sshUser the user that logs in by key and may use sudo
   */
  public static fromId(imageId: string, sshUser: string): MachineImage {
    const idOf = (scope: Construct) => {
      validateIdentifier(scope, "image", imageId);
      return imageId;
    };
    return new MachineImage(sshUser, undefined, idOf, false);
  }

  private constructor(
    /** The user that logs in by key and may use sudo. */
    public readonly sshUser: string,
    /**
     * Code name of its system; undefined for an image of the user.
     *
     * @internal
     */
    public readonly _codename: string | undefined,
    // With a member named `resolve`, cdktf would take it for a token.
    private readonly idOf: (scope: Construct) => string,
    /**
     * Whether we know which versions of programs its machines get.
     *
     * @internal
     */
    public readonly _isKnown = true,
  ) {}

  /** @internal */
  public _imageId(scope: Construct): string {
    return this.idOf(scope);
  }
}

function lookUp(scope: Construct, publishers: Publishers, name: string): string {
  const { partition } = new DataAwsPartition(scope, "Partition");
  return new DataAwsAmi(scope, "Image", {
    mostRecent: true,
    owners: [Token.asString(Fn.lookup(publishers, partition))],
    filter: [
      { name: "name", values: [name] },
      { name: "architecture", values: ["x86_64"] },
      { name: "virtualization-type", values: ["hvm"] },
      { name: "root-device-type", values: ["ebs"] },
    ],
    lifecycle: {
      precondition: [
        {
          condition: Fn.contains(Object.keys(publishers), partition),
          errorMessage: `${scope.node.path}: no publisher of ${name} is known in the AWS partition ${partition}; use your own image with MachineImage.fromId`,
        },
      ],
    },
  }).id;
}
