import { EbsVolume } from "@cdktf/provider-aws/lib/ebs-volume";
import { Instance, type InstanceConfig } from "@cdktf/provider-aws/lib/instance";
import { LaunchTemplate } from "@cdktf/provider-aws/lib/launch-template";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { SecurityGroupRule } from "@cdktf/provider-aws/lib/security-group-rule";
import { SpotInstanceRequest } from "@cdktf/provider-aws/lib/spot-instance-request";
import { VpcSecurityGroupIngressRule as IngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import {
  Aspects,
  type IAspect,
  TerraformIterator,
  type TerraformStack,
  TerraformVariable,
  Testing,
} from "cdktf";
import { Construct } from "constructs";

import { ArtifactSource, HostCluster, MesosJob, MesosTask, SecurityCheck, SecurityGuard } from "../../lib";
import { configurationOf as checkedParts } from "../../lib/guard/configuration";
import { LOCAL_PORTS, RESERVED_RULES } from "../../lib/contracts/ports";
import { appStacks } from "../support/app";
import { importedCluster, testCluster, testStack } from "../support/stacks";

const HOW = (check: SecurityCheck) => `, or accept ${check} with a reason`;

/** The guard's refusals of a stack, without their number and the stack's own path. */
function refusals(stack: TerraformStack, guard = new SecurityGuard()): string[] {
  Aspects.of(stack).add(guard);
  try {
    Testing.synth(stack, true);
    return [];
  } catch (error) {
    return (error as Error).message.split("\n").flatMap((line) => /\[test\] (.*)/.exec(line)?.[1] ?? []);
  }
}

function stackWith(build: (stack: TerraformStack) => unknown): TerraformStack {
  const stack = testStack();
  build(stack);
  return stack;
}

/** A rule for TCP, written apart. */
function rule(config: Partial<ConstructorParameters<typeof IngressRule>[2]>) {
  const all = { securityGroupId: "sg-1", ipProtocol: "tcp", fromPort: 22, toPort: 22, ...config };
  return stackWith((stack) => new IngressRule(stack, "Rule", all));
}

const SAFE: InstanceConfig = {
  rootBlockDevice: { encrypted: true },
  metadataOptions: { httpTokens: "required" },
};

function instance(config: Partial<InstanceConfig>) {
  return stackWith((stack) => new Instance(stack, "Web", { ...SAFE, ...config }));
}

describe("SecurityGuard", () => {
  it("accepts the resources that the library creates", () => {
    expect(refusals(stackWith((stack) => testCluster(stack)))).toEqual([]);
  });

  it("checks overrides of the whole stack", () => {
    const stack = instance({});
    stack.addOverride("resource.aws_instance.Web.root_block_device.encrypted", false);

    expect(refusals(stack)).toEqual([
      `test/Web: 'root_block_device.encrypted' must be true, got false${HOW(SecurityCheck.VOLUME_ENCRYPTION)}`,
    ]);
  });

  it.each([
    ["a block", (block: object) => ({ Old: block })],
    ["a list", (block: object) => ({ Old: [block] })],
    [
      "a block beside a comment and a removed one",
      (block: object) => ({ "//": "by hand", Gone: null, Old: block }),
    ],
  ])("checks a resource that an override declares as %s", (_, written) => {
    const overridden = () =>
      stackWith((stack) => stack.addOverride("resource.aws_ebs_volume", written({ size: 1 })));
    const guard = new SecurityGuard();
    guard.accept("test", SecurityCheck.VOLUME_ENCRYPTION, "it is empty");

    expect(refusals(overridden())).toEqual([
      `test: aws_ebs_volume.Old: 'encrypted' must be true, got nothing${HOW(SecurityCheck.VOLUME_ENCRYPTION)}`,
    ]);
    expect(refusals(overridden(), guard)).toEqual([]);
  });

  it("does not resolve the whole stack for an override of a provider's version", () => {
    const stack = instance({});
    stack.addOverride("terraform.required_providers.aws.version", "~> 6.37");
    const toTerraform = jest.spyOn(stack, "toTerraform");

    expect(Object.keys(checkedParts(stack).resource ?? {})).toContain("aws_instance");
    expect(toTerraform).not.toHaveBeenCalled();
  });

  it("guards both stacks of the demo shop", () => {
    const { mesos, sockShop } = appStacks();

    for (const stack of [mesos, sockShop]) {
      new EbsVolume(stack, "Data", { availabilityZone: "eu-west-1a" });
      expect(() => Testing.synth(stack, true)).toThrow(
        `${stack.node.path}/Data: 'encrypted' must be true, got nothing`,
      );
    }
  });

  it.each<[string, TerraformStack, string]>([
    ["to everybody", rule({ cidrIpv4: "0.0.0.0/0" }), "0.0.0.0/0 must not reach tcp 22"],
    ["to everybody by IPv6", rule({ cidrIpv6: "::/0" }), "::/0 must not reach tcp 22"],
    ["to half the world", rule({ cidrIpv4: "128.0.0.0/1" }), "128.0.0.0/1 must not reach tcp 22"],
    ["to every address of IPv6 there is", rule({ cidrIpv6: "2000::/3" }), "2000::/3 must not reach tcp 22"],
    ["in capitals", rule({ cidrIpv4: "0.0.0.0/0", ipProtocol: "TCP" }), "0.0.0.0/0 must not reach tcp 22"],
    [
      "within a range",
      rule({ cidrIpv4: "0.0.0.0/0", fromPort: 3000, toPort: 4000 }),
      "0.0.0.0/0 must not reach tcp 3389, tcp 3888",
    ],
    [
      "of UDP",
      rule({ cidrIpv4: "0.0.0.0/0", ipProtocol: "17", fromPort: 1, toPort: 100 }),
      "0.0.0.0/0 must not reach udp 53",
    ],
    [
      "for all of a list",
      stackWith((stack) => {
        const iterator = TerraformIterator.fromList(["203.0.113.7/32", "0.0.0.0/0"]);
        new IngressRule(stack, "Rule", {
          securityGroupId: "sg-1",
          forEach: iterator,
          cidrIpv4: iterator.value,
          ipProtocol: "tcp",
          fromPort: 2181,
          toPort: 2181,
        });
      }),
      "0.0.0.0/0 must not reach tcp 2181",
    ],
    [
      "by a variable's default",
      stackWith((stack) => {
        const { stringValue } = new TerraformVariable(stack, "admins", { default: "0.0.0.0/0" });
        new IngressRule(stack, "Rule", {
          securityGroupId: "sg-1",
          cidrIpv4: stringValue,
          ipProtocol: "tcp",
          fromPort: 5050,
          toPort: 5050,
        });
      }),
      "0.0.0.0/0 must not reach tcp 5050",
    ],
    [
      "by an older rule",
      stackWith(
        (stack) =>
          new SecurityGroupRule(stack, "Rule", {
            securityGroupId: "sg-1",
            type: "ingress",
            cidrBlocks: ["0.0.0.0/0"],
            protocol: "tcp",
            fromPort: 22,
            toPort: 22,
          }),
      ),
      "0.0.0.0/0 must not reach tcp 22",
    ],
    [
      "inside a group",
      stackWith(
        (stack) =>
          new SecurityGroup(stack, "Rule", {
            ingress: [{ ipv6CidrBlocks: ["::/0"], protocol: "tcp", fromPort: 5051, toPort: 5051 }],
          }),
      ),
      "::/0 must not reach tcp 5051",
    ],
  ])("refuses a port opened %s", (_, stack, problem) => {
    expect(refusals(stack)).toEqual([
      `test/Rule: ${problem}; name the networks that may${HOW(SecurityCheck.OPEN_PORT)}`,
    ]);
  });

  it("refuses every port of the table", () => {
    const ports = [
      ...RESERVED_RULES.flatMap(({ protocol, ports: range }) =>
        (range ?? []).map((port) => ({ protocol, port })),
      ),
      ...LOCAL_PORTS,
    ];
    const stack = stackWith((it) =>
      ports.forEach(
        ({ protocol, port }, index) =>
          new IngressRule(it, `Rule${index}`, {
            securityGroupId: "sg-1",
            cidrIpv4: "0.0.0.0/0",
            ipProtocol: protocol,
            fromPort: port,
            toPort: port,
          }),
      ),
    );

    expect(refusals(stack)).toHaveLength(ports.length);
  });

  it("refuses all ports at once, and those that only Terraform knows", () => {
    const port = new TerraformVariable(testStack(), "port", { type: "number" }).numberValue;

    for (const stack of [
      rule({ cidrIpv4: "0.0.0.0/0", ipProtocol: "-1", fromPort: undefined, toPort: undefined }),
      rule({ cidrIpv4: "0.0.0.0/0", fromPort: port, toPort: port }),
    ]) {
      expect(refusals(stack)).toEqual([
        expect.stringMatching(/^test\/Rule: 0\.0\.0\.0\/0 must not reach tcp 22, tcp 2375, .*tcp 5050/),
      ]);
    }
  });

  it.each([
    ["the web for everybody", rule({ cidrIpv4: "0.0.0.0/0", fromPort: 443, toPort: 443 })],
    ["SSH for a network", rule({ cidrIpv4: "203.0.113.0/24" })],
    ["SSH for a group", rule({ referencedSecurityGroupId: "sg-2" })],
    [
      "all that goes out",
      stackWith(
        (stack) =>
          new SecurityGroupRule(stack, "Rule", {
            securityGroupId: "sg-1",
            type: "egress",
            cidrBlocks: ["0.0.0.0/0"],
            protocol: "-1",
            fromPort: 0,
            toPort: 0,
          }),
      ),
    ],
    ["an encrypted instance with IMDSv2", instance({})],
    ["an instance without a metadata service", instance({ metadataOptions: { httpEndpoint: "disabled" } })],
    [
      "an instance of a template, which is looked at itself",
      stackWith((stack) => new Instance(stack, "Web", { launchTemplate: { id: "lt-1" } })),
    ],
  ])("allows %s", (_, stack) => {
    expect(refusals(stack)).toEqual([]);
  });

  it.each<[string, TerraformStack, string, string]>([
    [
      "an instance's first",
      instance({ rootBlockDevice: undefined }),
      "Web",
      "'root_block_device.encrypted' must be true, got nothing",
    ],
    [
      "an instance's first",
      instance({ rootBlockDevice: { encrypted: false } }),
      "Web",
      "'root_block_device.encrypted' must be true, got false",
    ],
    [
      "an instance's other",
      instance({ ebsBlockDevice: [{ deviceName: "/dev/sdf" }] }),
      "Web",
      "'ebs_block_device.encrypted' must be true, got nothing",
    ],
    [
      "a spot instance's",
      stackWith((stack) => new SpotInstanceRequest(stack, "Web", { ...SAFE, rootBlockDevice: {} })),
      "Web",
      "'root_block_device.encrypted' must be true, got nothing",
    ],
    [
      "one apart",
      stackWith((stack) => new EbsVolume(stack, "Web", { availabilityZone: "eu-west-1a", encrypted: false })),
      "Web",
      "'encrypted' must be true, got false",
    ],
    [
      "a template's",
      stackWith(
        (stack) =>
          new LaunchTemplate(stack, "Web", {
            metadataOptions: { httpTokens: "required" },
            blockDeviceMappings: [{ ebs: {} }],
          }),
      ),
      "Web",
      "'block_device_mappings.ebs.encrypted' must be true, got nothing",
    ],
  ])("refuses a volume that is not encrypted, %s", (_, stack, id, problem) => {
    expect(refusals(stack)).toEqual([`test/${id}: ${problem}${HOW(SecurityCheck.VOLUME_ENCRYPTION)}`]);
  });

  it.each([
    ["an instance", instance({ metadataOptions: undefined }), "nothing"],
    ["an instance", instance({ metadataOptions: { httpTokens: "optional" } }), '"optional"'],
    [
      "a spot instance",
      stackWith((stack) => new SpotInstanceRequest(stack, "Web", { ...SAFE, metadataOptions: undefined })),
      "nothing",
    ],
    ["a template", stackWith((stack) => new LaunchTemplate(stack, "Web", {})), "nothing"],
  ])("refuses IMDSv1 of %s", (_, stack, got) => {
    expect(refusals(stack)).toEqual([
      `test/Web: 'metadata_options.http_tokens' must be "required", got ${got}${HOW(SecurityCheck.METADATA_SERVICE)}`,
    ]);
  });

  it("refuses artifacts that name no version", () => {
    const stack = stackWith((it) =>
      testCluster(it, {
        artifacts: {
          mesos: [
            ArtifactSource.download("https://example.com/mesos.deb"),
            ArtifactSource.apt({
              packageName: "mesos",
              url: "https://example.com",
              keyUrl: "https://example.com/key",
              keyFingerprint: "A".repeat(40),
            }),
            ArtifactSource.download("https://example.com/other.deb", { allowUnverified: true }),
          ],
          weaveImages: ["weave", "weave:latest", "weave:3.0.2", `weave@sha256:${"a".repeat(64)}`].map(
            ArtifactSource.image,
          ),
          zooKeeper: [ArtifactSource.onImage(), ArtifactSource.distribution("zookeeper")],
        },
      }),
    );

    expect(refusals(stack)).toEqual(
      [
        `'artifacts.mesos[0]' must have a sha256 or allowUnverified, got neither for "https://example.com/mesos.deb"`,
        `'artifacts.mesos[1]' must have a version, got the newest of "mesos"`,
        `'artifacts.weaveImages[0]' must have a digest, or a tag that is not "latest", got "weave"`,
        `'artifacts.weaveImages[1]' must have a digest, or a tag that is not "latest", got "weave:latest"`,
      ].map((problem) => `test/Cluster: ${problem}${HOW(SecurityCheck.UNPINNED_ARTIFACT)}`),
    );
  });

  it("refuses tasks whose image names no version", () => {
    const images = ["nginx", "nginx:latest", "host:5000/nginx", "nginx:1.27", "host:5000/nginx:1"];
    const stack = stackWith((it) => {
      const cluster = importedCluster(it);
      images.forEach(
        (image, index) =>
          new MesosTask(it, `Web${index}`, { cluster, taskName: `web${index}`, image, command: ["/x"] }),
      );
    });

    expect(refusals(stack)).toEqual(
      images
        .slice(0, 3)
        .map(
          (image, index) =>
            `test/Web${index}: 'image' must have a digest, or a tag that is not "latest", got ${JSON.stringify(image)}${HOW(SecurityCheck.UNPINNED_ARTIFACT)}`,
        ),
    );
  });

  it("checks the artifacts of your own hosts, and the images of jobs", () => {
    const stack = stackWith((it) => {
      const hosts = [{ host: "192.0.2.11" }];
      const cluster = new HostCluster(it, "Hosts", {
        clusterName: "home",
        masters: hosts,
        agents: hosts,
        ssh: { privateKeyFile: "/key", user: "me" },
        artifacts: { weaveImages: [ArtifactSource.image("weave")] },
      });
      new MesosJob(it, "Job", { cluster, jobName: "job", image: "busybox" });
    });

    expect(refusals(stack)).toEqual([
      expect.stringContaining("test/Hosts: 'artifacts.weaveImages[0]' must have a digest"),
      expect.stringContaining("test/Job: 'image' must have a digest"),
    ]);
  });

  it("checks changes that a later aspect makes", () => {
    const stack = instance({});
    const guard = new SecurityGuard();
    Aspects.of(stack).add(guard);
    const weaken: IAspect = {
      visit: (node) => {
        if (node instanceof Instance) node.metadataOptions.httpTokens = "optional";
      },
    };

    expect(refusals(stackAnd(stack, weaken), guard)).toHaveLength(1);
  });

  it("checks only the scope that it was added to", () => {
    const stack = testStack();
    const [guarded, other] = [new Construct(stack, "Guarded"), new Construct(stack, "Other")];
    for (const scope of [guarded, other]) new Instance(scope, "Web", { ...SAFE, metadataOptions: undefined });
    Aspects.of(guarded).add(new SecurityGuard());

    expect(() => Testing.synth(stack, true)).toThrow(/test\/Guarded\/Web/);
    expect(() => Testing.synth(stack, true)).not.toThrow(/test\/Other\/Web/);
  });
});

function stackAnd(stack: TerraformStack, aspect: IAspect): TerraformStack {
  Aspects.of(stack).add(aspect);
  return stack;
}

describe("SecurityGuard.accept", () => {
  it("allows a finding that has a reason, and records it", () => {
    const stack = rule({ cidrIpv4: "0.0.0.0/0" });
    const guard = new SecurityGuard();
    guard.accept("test/Rule", SecurityCheck.OPEN_PORT, "a honeypot");

    expect(refusals(stack, guard)).toEqual([]);
    const { metadata } = stack.node.findChild("Rule").node;
    expect(metadata.filter(({ type }) => type === "@cdktf/info").map(({ data }) => data as string)).toEqual([
      "accepted: 0.0.0.0/0 must not reach tcp 22; name the networks that may: a honeypot",
    ]);
  });

  it("still refuses all other findings", () => {
    const guard = new SecurityGuard();
    guard.accept("test/Web", SecurityCheck.METADATA_SERVICE, "a trusted task");

    expect(refusals(instance({ metadataOptions: undefined, rootBlockDevice: undefined }), guard)).toEqual([
      `test/Web: 'root_block_device.encrypted' must be true, got nothing${HOW(SecurityCheck.VOLUME_ENCRYPTION)}`,
    ]);
  });

  it("is refused if the finding no longer exists", () => {
    const guard = new SecurityGuard();
    guard.accept("test/Web", SecurityCheck.METADATA_SERVICE, "a trusted task");

    expect(refusals(instance({}), guard)).toEqual([
      "test/Web: metadata-service is accepted, but was not found; remove the acceptance",
    ]);
  });

  it("fails without a reason, and for a duplicate", () => {
    const guard = new SecurityGuard();
    const accept = (reason: string) => guard.accept("test/Web", SecurityCheck.OPEN_PORT, reason);

    expect(() => accept(" ")).toThrow(
      new Error(`test/Web: 'reason' must say why open-port is accepted, got " "`),
    );
    accept("a honeypot");
    expect(() => accept("another")).toThrow(
      new Error(`test/Web: open-port must be accepted only once, got "another" too`),
    );
  });
});
