import { describeTerraform } from "../support/terraform";
import { setVariables, synthApp } from "./app-project";
import { rehearsedTerraform } from "./rehearsed-terraform";

const CERTIFICATE = "arn:aws:acm:eu-west-1:123456789012:certificate/00000000-0000-4000-8000-000000000000";
const SETTINGS = {
  CDKTF_MESOS_LOAD_BALANCER: "true",
  CDKTF_MESOS_DOMAIN_NAME: "shop.example.com",
  CDKTF_MESOS_HOSTED_ZONE_ID: "Z0123456789ABC",
  CDKTF_MESOS_FLOW_LOG_DAYS: "14",
};

describeTerraform("the stack mesos with a load balancer and flow logs", () => {
  const terraform = rehearsedTerraform();

  function declare(env: Record<string, string>) {
    synthApp(terraform.project, env);
    setVariables(terraform.project, {
      private_key_file: terraform.rehearsal.privateKeyFile,
      aws_key_name: "demo",
      admin_cidrs: ["127.0.0.0/8"],
      shop_cidrs: ["192.0.2.0/24", "198.51.100.0/24"],
      ssh_port: terraform.rehearsal.sshPort,
    });
    return terraform.project.stack("mesos");
  }

  /** Ids of machines the balancer leads to. */
  const targets = () =>
    terraform.project.cloud
      .objects("aws_lb_target_group_attachment")
      .map(({ target_id }) => target_id)
      .sort();

  const agents = () =>
    terraform.rehearsal
      .machines()
      .filter(({ name }) => name.includes("agent"))
      .map(({ id }) => id)
      .sort();

  const listeners = () =>
    terraform.project.cloud
      .objects("aws_lb_listener")
      .map(({ port, protocol }) => `${String(protocol)} ${String(port)}`)
      .sort();

  it("forwards to all agents, and changes nothing in a second deploy", async () => {
    const stack = declare({ ...SETTINGS, CDKTF_MESOS_AGENT_COUNT: "3" });

    expect(await stack.apply()).toMatchObject({ code: 0 });
    expect(targets()).toEqual(agents());
    expect(agents()).toHaveLength(3);
    expect(listeners()).toEqual(["HTTP 80"]);
    expect(await stack.plan("-detailed-exitcode")).toMatchObject({ code: 0 });
    expect((await stack.stateJson()).values.outputs.shop_urls.value).toEqual(["http://shop.example.com"]);
  });

  it("follows the agents, and serves HTTPS from the deploy that brings a certificate", async () => {
    const stack = declare({
      ...SETTINGS,
      CDKTF_MESOS_AGENT_COUNT: "2",
      CDKTF_MESOS_CERTIFICATE_ARN: CERTIFICATE,
    });

    expect(await stack.apply()).toMatchObject({ code: 0 });
    expect(targets()).toEqual(agents());
    expect(agents()).toHaveLength(2);
    expect(listeners()).toEqual(["HTTP 80", "HTTPS 443"]);
    expect(await stack.plan("-detailed-exitcode")).toMatchObject({ code: 0 });
  });

  it("fails if its name is outside the zone", async () => {
    const { cloud } = terraform.project;
    const id = SETTINGS.CDKTF_MESOS_HOSTED_ZONE_ID;
    cloud.put("aws_route53_zone", { id, name: "example.com" });
    const wrong = {
      CDKTF_MESOS_AGENT_COUNT: "2",
      CDKTF_MESOS_CERTIFICATE_ARN: CERTIFICATE,
      CDKTF_MESOS_DOMAIN_NAME: "shop.example.org",
    };

    const { code, output } = await declare({ ...SETTINGS, ...wrong }).apply();

    cloud.remove("aws_route53_zone", id);
    expect([code, output.replace(/[\s│]+/g, " ")]).toEqual([
      1,
      expect.stringContaining(`got "shop.example.org", which became "shop.example.org.example.com"`),
    ]);
  });

  it("is destroyed without leftovers", async () => {
    expect(await terraform.project.stack("mesos").destroy()).toMatchObject({ code: 0 });
    expect(terraform.project.cloud.objects()).toEqual([]);
  });
});
