import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  describeTerraform,
  type Json,
  terraformProject,
  type TerraformProject,
} from "../../../support/terraform";

const PASSWORD = "correct horse";

function stack(least: number, most: number, type = "t3.large", version = 1, refresh = false): Json {
  return {
    terraform: { required_providers: { aws: { source: "aws", version: "6.25.0" } } },
    provider: { aws: [{ region: "eu-west-1" }] },
    variable: { password: { default: PASSWORD, sensitive: true } },
    resource: {
      aws_vpc: { v: { cidr_block: "10.0.0.0/16" } },
      aws_subnet: { s: { vpc_id: "${aws_vpc.v.id}", cidr_block: "10.0.1.0/24" } },
      aws_launch_template: {
        t: {
          image_id: "ami-1",
          instance_type: type,
          tag_specifications: [{ resource_type: "instance", tags: { Name: "worker" } }],
        },
      },
      aws_autoscaling_group: {
        g: {
          name: "workers",
          min_size: least,
          max_size: most,
          vpc_zone_identifier: ["${aws_subnet.s.id}"],
          ...(refresh && { instance_refresh: { strategy: "Rolling" } }),
          launch_template: {
            id: "${aws_launch_template.t.id}",
            version: "${aws_launch_template.t.latest_version}",
          },
        },
      },
      aws_secretsmanager_secret: { s: { name: "workers/password" } },
      aws_secretsmanager_secret_version: {
        v: {
          secret_id: "${aws_secretsmanager_secret.s.id}",
          secret_string_wo: "${var.password}",
          secret_string_wo_version: version,
        },
      },
    },
  };
}

describeTerraform("auto scaling groups and write-only arguments", () => {
  const handed: unknown[] = [];
  let project: TerraformProject;

  beforeAll(async () => {
    const note = (type: string, written?: Json) =>
      void (type === "aws_secretsmanager_secret_version" && handed.push(written.secret_string_wo));
    project = await terraformProject({
      created: async (type, _object, written) => note(type, written),
      updated: async (type, _before, _after, written) => note(type, written),
    });
  });
  afterAll(() => project.close());

  const machines = () =>
    project.cloud.objects("aws_instance").map(({ id, instance_type: type }) => [id, type]);

  async function deploy(...args: Parameters<typeof stack>) {
    const folder = project.write(stack(...args));
    expect(await folder.apply()).toMatchObject({ code: 0 });
    expect(
      (await folder.planJson()).resource_changes.map(({ change }: Json) => change.actions.join()),
    ).toEqual(Array.from({ length: 6 }, () => "no-op"));
  }

  it("starts missing machines, and terminates surplus ones", async () => {
    await deploy(1, 3);
    const [first] = machines();
    expect(machines()).toEqual([[expect.stringMatching(/^i-/), "t3.large"]]);

    await deploy(2, 3);
    expect(machines()).toEqual([first, [expect.stringMatching(/^i-/), "t3.large"]]);

    await deploy(1, 1);
    expect(machines()).toEqual([first]);
  });

  it("keeps the machines when their template changes, unless they are to be refreshed", async () => {
    const before = machines();

    await deploy(1, 1, "m5.large");
    expect(machines()).toEqual(before);

    await deploy(1, 1, "m7i.large", 1, true);
    expect(machines()).toEqual([[expect.not.stringMatching(String(before[0]?.[0])), "m7i.large"]]);
  });

  it("accepts a secret that neither the state nor the cloud's own record contains", async () => {
    await deploy(1, 1, "m7i.large", 2);

    expect(handed).toEqual([PASSWORD, PASSWORD]);
    for (const file of ["cloud.json", "cdktf.out/stacks/test/terraform.tfstate"]) {
      expect(readFileSync(join(project.directory, file), "utf8").match(/correct horse/g) ?? []).toEqual([]);
    }
  });

  it("terminates its machines when it is destroyed", async () => {
    expect(await project.stack("test").destroy()).toMatchObject({ code: 0 });

    expect(project.cloud.objects()).toEqual([]);
  });
});
