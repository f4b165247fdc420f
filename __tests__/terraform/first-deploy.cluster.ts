/** The checks with which a first deploy fails before it creates or changes a machine. All sources are on loopback. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { TerraformResource, TerraformStack } from "cdktf";
import {
  ArtifactSource,
  HostCluster,
  MesosCluster,
  type MesosClusterOptions,
  MesosTask,
  Network,
} from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { WITHDRAWN_OFFERING } from "../../simulation/aws/provider/aws/data-sources";
import { FileServer } from "../client/cluster/artifacts/file-server";
import { RegistryServer } from "../rootfs/registry-server";
import {
  describeTerraform,
  runProgram,
  StackFolder,
  type TerraformProject,
  type TerraformRun,
  terraformProject,
} from "../support/terraform";

const oneLine = ({ code, output }: TerraformRun) => [code, output.replace(/[\s│╷╵]+/g, " ")] as const;
const refusal = (text: string) => [1, expect.stringContaining(text)];
const PASSED = [0, expect.any(String)];

describeTerraform("a first deploy", () => {
  const server = new FileServer();
  let project: TerraformProject;
  let privateKeyFile: string;

  beforeAll(async () => {
    [project] = await Promise.all([terraformProject(), server.listen()]);
    ({ privateKeyFile } = storedKeyPair(project.directory, ""));
  });
  afterAll(() => Promise.all([project.close(), server.close()]));

  const artifacts = () => ({
    mesos: [ArtifactSource.download(`${server.url}/mesos.deb`, { sha256: "a".repeat(64) })],
    node: [ArtifactSource.download(`${server.url}/node.tar.gz`, { sha256: "b".repeat(64) })],
    weaveImages: [ArtifactSource.onImage()],
  });

  /** No other step runs, so nothing logs in to a machine. */
  function declare(name: string, build: (stack: TerraformStack) => void, hasStep = true): StackFolder {
    project.synth((app) => {
      const stack = new TerraformStack(app, name);
      build(stack);
      for (const one of stack.node.findAll().filter(TerraformResource.isTerraformResource)) {
        const kept = one.provisioners?.filter(
          (step) => "command" in step && step.command === "check-downloads",
        );
        one.provisioners = hasStep && kept?.length ? kept : undefined;
        if (one.provisioners === undefined) one.addOverride("provisioner", undefined);
      }
    });
    return project.stack(name);
  }

  function onAws(stack: TerraformStack, props: Partial<MesosClusterOptions> = {}): MesosCluster {
    new AwsProvider(stack, "Aws", { region: "eu-west-1" });
    return new MesosCluster(stack, "Mesos", {
      clusterName: stack.node.id,
      keyName: "demo",
      adminCidrs: ["203.0.113.7/32"],
      ssh: { privateKeyFile },
      masterType: "t3.medium",
      agentType: "m5.large",
      agentCount: 2,
      artifacts: artifacts(),
      ...props,
    });
  }

  function onHosts(stack: TerraformStack): HostCluster {
    const hosts = [{ host: "127.0.0.1" }];
    const props = { masters: hosts, agents: hosts, ssh: { privateKeyFile }, artifacts: artifacts() };
    return new HostCluster(stack, "Mesos", { clusterName: stack.node.id, ...props });
  }

  /** The same stack, whose steps do not see that its providers are simulated. */
  function asReal({ directory, env }: StackFolder): StackFolder {
    const bin = join(project.directory, "bin");
    mkdirSync(bin, { recursive: true });
    const script = `#!/bin/sh\nunset TF_REATTACH_PROVIDERS CDKTF_MESOS_IMAGE_LOOKUP\nexec '${process.execPath}' "$@"\n`;
    writeFileSync(join(bin, "node"), script, { mode: 0o755 });
    return new StackFolder(directory, {
      ...env,
      PATH: `${bin}${delimiter}${env.PATH}`,
      no_proxy: "127.0.0.1",
    });
  }

  const machinesIn = (stack: StackFolder) =>
    execFileSync("terraform", ["state", "list"], { cwd: stack.directory, env: stack.env, encoding: "utf8" })
      .split("\n")
      .filter((address) => /^(?:aws_instance|null_resource)\.|Removal/.test(address));

  describe.each([
    ["aws", onAws],
    ["hosts", onHosts],
  ])("on %s", (name, build) => {
    beforeEach(() => server.reset({ "/node.tar.gz": "node" }));

    it("is refused before any machine until Mesos exists, and a live cluster asks nobody", async () => {
      const stack = asReal(declare(name, build));
      const refused = refusal(
        `${name}/Mesos: 'artifacts.mesos' must have a source of Mesos that exists, but each says that it does not: ${server.url}/mesos.deb`,
      );
      expect(oneLine(await stack.apply())).toEqual(refused);
      expect(oneLine(await stack.apply())).toEqual(refused);
      expect(machinesIn(stack)).toEqual([]);
      expect(oneLine(await stack.destroy())).toEqual(PASSED);

      server.reset({ "/node.tar.gz": "node", "/mesos.deb": "mesos" });
      expect(oneLine(await stack.apply())).toEqual(PASSED);
      expect(machinesIn(stack)).not.toEqual([]);

      server.reset({});
      expect(oneLine(await stack.apply())).toEqual(PASSED);
      expect(oneLine(await stack.destroy())).toEqual(PASSED);
      expect(server.requests).toEqual([]);
    });

    it("asks nobody with simulated providers", async () => {
      const { directory, env } = declare(`${name}-simulated`, build);
      const stack = new StackFolder(directory, { ...env, CDKTF_MESOS_IMAGE_LOOKUP: "on" });
      expect(oneLine(await stack.apply())).toEqual([0, expect.stringContaining("check-downloads")]);
      expect(server.requests).toEqual([]);
    });

    it("leaves a cluster alone that was deployed without the check", async () => {
      expect(oneLine(await declare(`${name}-old`, build, false).apply())).toEqual(PASSED);
      expect(oneLine(await asReal(declare(`${name}-old`, build)).apply())).toEqual(PASSED);
      expect(server.requests).toEqual([]);
    });
  });

  it("with our command is refused for a missing image, and then for a missing download", async () => {
    const registry = new RegistryServer("basic");
    await registry.listen();
    registry.store({}, undefined, "1");
    server.reset({ "/mesos.deb": "mesos" });
    const deploy = (tag: string) => {
      const image = `registry.invalid:80/org/app:${tag}`;
      const { env } = asReal(
        declare(
          "command",
          (stack) => new MesosTask(stack, "Web", { cluster: onAws(stack), taskName: "web", image }),
        ),
      );
      // Only Terraform learns of the simulated providers, and the registry's name leads to loopback.
      const real = (name: string) => execFileSync("which", [name], { encoding: "utf8" }).trim();
      const files = {
        "own/terraform": `#!/bin/sh\nTF_REATTACH_PROVIDERS='${env.TF_REATTACH_PROVIDERS}' exec '${real("terraform")}' "$@"\n`,
        "own/curl": `#!/bin/sh\nsed 's|registry.invalid:80|${registry.host}|' | '${real("curl")}' "$@"\n`,
        "own/config.json": JSON.stringify({ auths: { [registry.host]: { auth: btoa("me:secret") } } }),
        "cdktf.json": JSON.stringify({ language: "typescript", app: "true" }),
      };
      const own = join(project.directory, "own");
      mkdirSync(own, { recursive: true });
      for (const [name, text] of Object.entries(files))
        writeFileSync(join(project.directory, name), text, { mode: 0o755 });
      const args = [
        join(__dirname, "../../tools/bin/cdktf-mesos.js"),
        "deploy",
        "--auto-approve",
        "--skip-synth",
      ];
      const unset = { TF_REATTACH_PROVIDERS: undefined, CDKTF_MESOS_IMAGE_LOOKUP: undefined };
      return runProgram(process.execPath, args, {
        cwd: project.directory,
        env: { ...env, ...unset, PATH: `${own}${delimiter}${env.PATH}`, DOCKER_CONFIG: own },
      });
    };
    try {
      const before = project.cloud.objects().length;
      expect(oneLine(await deploy("2"))).toEqual(
        refusal("this stack was not changed: web: registry.invalid:80/org/app:2"),
      );
      expect(project.cloud.objects()).toHaveLength(before);

      const run = await deploy("1");
      expect(oneLine(run)).toEqual(
        refusal("a download does not exist command/Mesos: 'artifacts.node' must have a source"),
      );
      expect(run.output).not.toContain("node-status");
    } finally {
      await registry.close();
    }
  });

  describe("in zones that lack a type", () => {
    const withdraw = (type: string, letters: string) =>
      [...letters].forEach((one) => project.cloud.put(WITHDRAWN_OFFERING, { id: `${type} eu-west-1${one}` }));
    const plan = async (build: (stack: TerraformStack) => unknown) =>
      oneLine(await declare("zones", build, false).plan());

    beforeAll(() => {
      withdraw("c5.large", "bdef");
      withdraw("c6i.large", "abcdef");
    });

    it("names the zones that offer it, and what to change", async () => {
      expect(await plan((stack) => onAws(stack, { agentType: "c5.large" }))).toEqual(
        refusal(
          `zones/Mesos: 'agentType' must be a type that the zones of its machines offer, got "c5.large", which AWS does not offer in ` +
            "eu-west-1b. These zones offer it: eu-west-1a, eu-west-1c. Choose another type, or set 'network' to a Network whose " +
            "'availabilityZones' are among them.",
        ),
      );
      expect(await plan((stack) => onAws(stack, { masterType: "c6i.large" }))).toEqual(
        refusal(
          `'masterType' must be a type that the zones of its machines offer, got "c6i.large", which AWS does not offer in eu-west-1a. No zone of this region offers it`,
        ),
      );
      expect(oneLine(await project.stack("zones").destroy())).toEqual(PASSED);
    });

    it("checks only the zones that get machines", async () => {
      const one = { masterType: "c5.large", agentType: "c5.large", agentCount: 1 };
      expect(await plan((stack) => onAws(stack, one))).toEqual(PASSED);
    });

    it("checks groups in their own subnets", async () => {
      project.cloud.put("aws_subnet", { id: "subnet-0b", availability_zone: "eu-west-1b" });
      const [code, output] = await plan((stack) => {
        const network = new Network(stack, "Network", { networkName: "zones" });
        const cluster = onAws(stack, { network });
        const [first = "", second = ""] = network.publicSubnetIds;
        cluster.addAgentGroup("Fits", { agentType: "c5.large", agentCount: 2, subnetIds: [first] });
        cluster.addAgentGroup("Second", { agentType: "c5.large", subnetIds: [second] });
        cluster.addAgentGroup("Foreign", { agentType: "c5.large", subnetIds: ["subnet-0b"] });
        cluster.addScalingGroup("Burst", { agentType: "c5.large", maxCount: 1 });
      });
      const groups = [...output.matchAll(/'agentType' of the group "(\w+)"/g)].map(([, name]) => name);
      expect([code, groups.sort()]).toEqual([1, ["Burst", "Foreign", "Second"]]);
      expect(output).toContain("give the group 'subnetIds' in those zones");
      expect(output).toContain("set 'availabilityZones' of the network");
    });

    it("neither refuses a live cluster nor asks AWS for it", async () => {
      const stack = declare("live", (own) => onAws(own, { agentType: "r5.large" }), false);
      expect(oneLine(await stack.apply())).toEqual(PASSED);
      withdraw("r5.large", "abcdef");
      const [code, output] = oneLine(await stack.apply());
      expect([code, output]).toEqual([0, expect.not.stringMatching(/Offerings\S* Reading/)]);

      // Without its master, the cluster is not found by its name.
      const master = project.cloud
        .objects("aws_instance")
        .find(({ tags }) => JSON.stringify(tags).includes("live-master"));
      expect(
        oneLine(
          await stack.destroy(
            `-target=${machinesIn(stack).find((one) => /^aws_instance.*Masters/.test(one))}`,
          ),
        ),
      ).toEqual(PASSED);
      expect(project.cloud.get("aws_instance", master?.id)).toBeUndefined();
      expect(oneLine(await stack.plan())).toEqual([0, expect.stringMatching(/Offerings\S* Reading/)]);
      expect(oneLine(await stack.destroy())).toEqual(PASSED);
    });
  });
});
