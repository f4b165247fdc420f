import { MachineImage } from "../../../lib/machine/machine-image";
import { imageParts } from "../../../cli/machine-image/packer-template";
import { FREE_PLAN } from "../../../cli/new-project/machine-size";
import { userDataFiles } from "../../../client/stacks/user-data";
import { testCluster, testStack } from "../../support/stacks";
import { type Block, configurationOf } from "../../support/template";

function parts(image?: MachineImage, place = {}) {
  const stack = testStack();
  testCluster(stack, { image });
  const { template, ...rest } = imageParts(configurationOf(stack), "mine", { folder: ".", ...place });
  const { source, ...others } = template as Block;
  return { ...rest, ...others, source: source["amazon-ebs"].node };
}

describe("the template for Packer", () => {
  it("begins with the image that the stack searches for", () => {
    const { source, sshUser } = parts();

    expect(sshUser).toBe("ubuntu");
    expect(source).toMatchObject({
      ami_name: "mine",
      ssh_username: "ubuntu",
      source_ami_filter: {
        filters: {
          name: "ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-*",
          architecture: "x86_64",
        },
        owners: ["099720109477", "513442679011", "837727238323"],
        most_recent: true,
      },
    });
    expect(source).not.toHaveProperty("region");
  });

  it("begins with an image that the stack names", () => {
    const { source, sshUser } = parts(MachineImage.fromId("ami-0123456789abcdef0", "admin"));

    expect(sshUser).toBe("admin");
    expect(source).toMatchObject({ source_ami: "ami-0123456789abcdef0", ssh_username: "admin" });
  });

  it("starts a master in the given region and subnet", () => {
    const { source, userData } = parts(undefined, { region: "eu-west-1", subnet: "subnet-1" });
    const settings = userDataFiles(userData.toString("base64")).find(({ path }) =>
      path.endsWith("/node.env"),
    );

    expect(settings?.content).toContain('NODE_ROLE="master"');
    expect(source).toMatchObject({
      region: "eu-west-1",
      subnet_id: "subnet-1",
      associate_public_ip_address: true,
    });
  });

  it("starts a type that AWS's free plan allows", () => {
    expect(FREE_PLAN).toContain(parts().source.instance_type);
  });

  it("is refused for a stack without a master", () => {
    expect(() => imageParts({}, "mine", { folder: "." })).toThrow(
      "the stack must have a MesosCluster, got no master",
    );
  });
});
