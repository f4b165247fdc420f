import { readContext } from "../../lib/app/settings/read-context";
import { readSettings } from "../../lib/app/settings/read-settings";
import { SETTING_VARIABLES, settingEnvName } from "../../lib/app/settings/schema";

const DEFAULTS = {
  clusterName: "sock-shop",
  clusterTags: "",
  clusterZones: "",
  masterCount: 1,
  masterType: "t3.small",
  mastersRunTasks: false,
  agentCount: 3,
  agentType: "t3.large",
  agentCpus: 0,
  agentMemoryMiB: 0,
  protection: "default",
  copies: 1,
  monitoring: false,
  clusterMetrics: false,
  machineImage: "",
  machineSystem: "ubuntu-24.04",
  tls: true,
  loadBalancer: false,
  domainName: "",
  hostedZoneId: "",
  certificateArn: "",
  accessLogBucket: "",
  flowLogDays: 0,
  taskLogDays: 0,
  rebootHours: "",
  weaveRange: "10.32.0.0/12",
  forgetCluster: false,
  allowSameName: false,
};

/** Another value than the default for every setting. */
const OTHERS = {
  clusterName: "demo",
  clusterTags: "Owner=me",
  clusterZones: "eu-west-1b,eu-west-1c",
  masterCount: 3,
  masterType: "m5.large",
  mastersRunTasks: true,
  agentCount: 10,
  agentType: "m5.xlarge",
  agentCpus: 4,
  agentMemoryMiB: 12000,
  protection: "report",
  copies: 2,
  monitoring: true,
  clusterMetrics: true,
  machineImage: "ami-1",
  machineSystem: "debian-13",
  tls: false,
  loadBalancer: true,
  domainName: "shop.example.com",
  hostedZoneId: "Z1",
  certificateArn: "arn:1",
  accessLogBucket: "my-logs",
  flowLogDays: 14,
  taskLogDays: 30,
  rebootHours: "off",
  weaveRange: "10.64.0.0/12",
  forgetCluster: true,
  allowSameName: true,
};

describe("readSettings", () => {
  it.each([
    ["CDKTF_MESOS_AGENT_COUT", "CDKTF_MESOS_AGENT_COUNT"],
    ["CDKTF_MESOS_AGENTCOUNT", "CDKTF_MESOS_AGENT_COUNT"],
    ["CDKTF_MESOS_agent_count", "CDKTF_MESOS_AGENT_COUNT"],
    ["CDKTF_MESOS_MONTHLY_BUDGETS", "CDKTF_MESOS_MONTHLY_BUDGET"],
  ])("refuses the variable %s, which would be ignored", (variable, meant) => {
    expect(() => readSettings({ [variable]: "5" })).toThrow(
      `${variable} is not a setting: export ${meant} if you mean that, and run: unset ${variable}`,
    );
  });

  it("leaves other variables alone", () => {
    expect(readSettings({ CDKTF_MESOS_TEST_AMI: "ami-1", AGENT_COUT: "5" })).toMatchObject(DEFAULTS);
  });

  it("has defaults", () => {
    expect(readSettings({})).toEqual({ ...DEFAULTS, given: [] });
  });

  it("treats an empty variable as unset", () => {
    const env = Object.fromEntries(
      (Object.keys(SETTING_VARIABLES) as (keyof typeof SETTING_VARIABLES)[]).map((key) => [
        settingEnvName(key),
        "",
      ]),
    );

    expect(Object.keys(env)).toHaveLength(28);
    expect(readSettings(env)).toEqual({ ...DEFAULTS, given: [] });
  });

  it("reads every setting from its variable", () => {
    expect(
      readSettings({
        CDKTF_MESOS_CLUSTER_NAME: "demo",
        CDKTF_MESOS_CLUSTER_TAGS: "Owner=me",
        CDKTF_MESOS_CLUSTER_ZONES: "eu-west-1b,eu-west-1c",
        CDKTF_MESOS_MASTER_COUNT: "3",
        CDKTF_MESOS_MASTER_TYPE: "m5.large",
        CDKTF_MESOS_AGENT_COUNT: "10",
        CDKTF_MESOS_AGENT_TYPE: "m5.xlarge",
        CDKTF_MESOS_AGENT_CPUS: "4",
        CDKTF_MESOS_AGENT_MEMORY_MIB: "12000",
        CDKTF_MESOS_COPIES: "2",
        CDKTF_MESOS_MONITORING: "true",
        CDKTF_MESOS_CLUSTER_METRICS: "true",
        CDKTF_MESOS_MACHINE_IMAGE: "ami-1",
        CDKTF_MESOS_MACHINE_SYSTEM: "debian-13",
        CDKTF_MESOS_TLS: "false",
        CDKTF_MESOS_LOAD_BALANCER: "true",
        CDKTF_MESOS_DOMAIN_NAME: "shop.example.com",
        CDKTF_MESOS_HOSTED_ZONE_ID: "Z1",
        CDKTF_MESOS_CERTIFICATE_ARN: "arn:1",
        CDKTF_MESOS_ACCESS_LOG_BUCKET: "my-logs",
        CDKTF_MESOS_FLOW_LOG_DAYS: "14",
        CDKTF_MESOS_TASK_LOG_DAYS: "30",
        CDKTF_MESOS_REBOOT_HOURS: "off",
        CDKTF_MESOS_WEAVE_RANGE: "10.64.0.0/12",
        CDKTF_MESOS_FORGET_CLUSTER: "true",
        CDKTF_MESOS_ALLOW_SAME_NAME: "true",
        CDKTF_MESOS_PROTECTION: "report",
        CDKTF_MESOS_MASTERS_RUN_TASKS: "true",
      }),
    ).toEqual({ ...OTHERS, given: Object.keys(OTHERS) });
  });

  it("reads every setting from the context of cdktf.json", () => {
    expect(Object.keys(OTHERS)).toEqual(Object.keys(SETTING_VARIABLES));
    expect(readSettings({}, OTHERS)).toEqual({ ...OTHERS, given: Object.keys(OTHERS) });
  });

  it("distinguishes an explicitly set default from an unset value", () => {
    expect(readSettings({ CDKTF_MESOS_AGENT_COUNT: "3" }, { loadBalancer: false }).given).toEqual([
      "agentCount",
      "loadBalancer",
    ]);
  });

  it("lets the environment override the context", () => {
    const context = { agentCount: 5, masterCount: 3 };

    expect(
      readSettings({ CDKTF_MESOS_AGENT_COUNT: "7", CDKTF_MESOS_MASTER_COUNT: "" }, context),
    ).toMatchObject({ agentCount: 7, masterCount: 3, given: ["masterCount", "agentCount"] });
  });

  it("ignores unrelated keys of the context", () => {
    const context = {
      state: { backend: "s3" },
      artifacts: {},
      artifactMirror: "https://files.example.com",
      artifactFolder: "artifacts",
      cdktfVersion: "0.21.0",
      cdktfRelativeModules: [],
      "@cdktf/disable_stack_trace_in_metadata": true,
      excludeStackIdFromLogicalIds: "true",
      allowSepCharsInLogicalIds: "true",
      "my-team:owner": "me",
      owner: "me",
      agents: "ours",
      ttl: 3,
      clusterOwner: "me",
      constructor: "me",
    };

    expect(readSettings({}, context)).toEqual({ ...DEFAULTS, given: [] });
  });

  test.each([
    ["mastercount", "masterCount"],
    ["master_count", "masterCount"],
    ["master-count", "masterCount"],
    ["masterCuont", "masterCount"],
    ["agentCounts", "agentCount"],
    ["CDKTF_MESOS_TLS", "tls"],
    ["artifactMirrors", "artifactMirror"],
  ])("refuses %s in the context, which misspells %s", (key, meant) => {
    expect(() => readSettings({}, { [key]: 3 })).toThrow(
      new Error(
        `context.${key} in cdktf.json is not a setting: write ${meant} if you mean that, or rename the key if it is your own`,
      ),
    );
  });

  test.each<[string, unknown, string]>([
    ["masterCount", "3", "a whole number"],
    ["masterCount", 1.5, "a whole number"],
    ["agentCount", -1, "a whole number"],
    ["agentCount", null, "a whole number"],
    ["tls", "true", "true or false"],
    ["loadBalancer", 1, "true or false"],
    ["agentType", 3, "a string"],
    ["clusterName", ["demo"], "a string"],
  ])("fails when the context has %s as %j", (name, value, rule) => {
    expect(() => readSettings({}, { [name]: value })).toThrow(
      new Error(`context.${name} in cdktf.json must be ${rule}, got ${JSON.stringify(value)}`),
    );
  });

  test.each<[string, unknown, string]>([
    ["clusterTags", { Owner: "me", CostCenter: 42 }, "Owner=me,CostCenter=42"],
    ["clusterTags", { Owner: { name: "me" } }, "KEY=VALUE,KEY=VALUE"],
    ["clusterZones", ["eu-west-1b", "eu-west-1c"], "eu-west-1b,eu-west-1c"],
  ])("shows how to write %s instead of %j", (name, value, text) => {
    expect(() => readSettings({}, { [name]: value })).toThrow(
      `in cdktf.json must be a string, got ${JSON.stringify(value)}; write "${name}": "${text}"`,
    );
  });

  test.each<[string, string, number | boolean]>([
    ["defaultsVersion", "CDKTF_MESOS_DEFAULTS_VERSION", 11],
    ["fixedAddresses", "CDKTF_MESOS_FIXED_ADDRESSES", false],
    ["shopRoutes", "CDKTF_MESOS_SHOP_ROUTES", true],
    ["shopVolumes", "CDKTF_MESOS_SHOP_VOLUMES", false],
  ])("refuses the removed setting %s (%s) with its fix", (key, variable, value) => {
    expect(() => readSettings({ [variable]: "" }, { [key]: value })).toThrow(
      new RegExp(`^context.${key} in cdktf.json must be left out, as .+; delete the line$`),
    );
    expect(() => readSettings({ [variable]: `${value}` })).toThrow(
      new RegExp(`^${variable} must be left out, as .+; run: unset ${variable}$`),
    );
  });

  it("accepts the memory of the largest machines", () => {
    const memory = { agentMemoryMiB: 28_000_000 };

    expect(readSettings({}, { agentCpus: 896, ...memory })).toMatchObject(memory);
  });

  it("requires the agents' cpus and memory to be set together", () => {
    expect(() => readSettings({ CDKTF_MESOS_AGENT_CPUS: "4" })).toThrow(
      "agentCpus and agentMemoryMiB must be given together, got 4 and 0",
    );
  });

  it("names the place of a setting that lacks its load balancer", () => {
    expect(() => readSettings({}, { domainName: "shop.example.com" })).toThrow(
      new Error(
        'context.domainName in cdktf.json must come with a load balancer, got "shop.example.com" alone; ' +
          'add "loadBalancer": true there, or leave it out',
      ),
    );
  });

  test.each([
    ["CDKTF_MESOS_MASTER_COUNT", "three", "a whole number"],
    ["CDKTF_MESOS_MASTER_COUNT", "-1", "a whole number"],
    ["CDKTF_MESOS_AGENT_COUNT", "1.5", "a whole number"],
    ["CDKTF_MESOS_AGENT_COUNT", "1e3", "a whole number"],
    ["CDKTF_MESOS_AGENT_COUNT", " 3", "a whole number"],
    ["CDKTF_MESOS_AGENT_COUNT", "1234567", "a whole number"],
    ["CDKTF_MESOS_FLOW_LOG_DAYS", "a year", "a whole number"],
    ["CDKTF_MESOS_LOAD_BALANCER", "on", "true or false"],
    ["CDKTF_MESOS_FORGET_CLUSTER", "yes", "true or false"],
    ["CDKTF_MESOS_FORGET_CLUSTER", "1", "true or false"],
  ])("fails when %s is %j", (name, text, rule) => {
    expect(() => readSettings({ [name]: text })).toThrow(
      new Error(`${name} must be ${rule}, got ${JSON.stringify(text)}`),
    );
  });

  test.each(["DOMAIN_NAME", "HOSTED_ZONE_ID", "CERTIFICATE_ARN", "ACCESS_LOG_BUCKET"])(
    "fails when CDKTF_MESOS_%s is set and there is no load balancer",
    (name) => {
      expect(() => readSettings({ [`CDKTF_MESOS_${name}`]: "x" })).toThrow(
        new Error(
          `CDKTF_MESOS_${name} must come with a load balancer, got "x" alone; set CDKTF_MESOS_LOAD_BALANCER=true, or leave it out`,
        ),
      );
    },
  );
});

describe("readContext", () => {
  it("reads all keys at once, and the environment overrides them", () => {
    const zooKeeper = [{ kind: "onImage" }];
    const context = {
      agentCount: 5,
      monthlyBudget: 300,
      agentGroups: { Big: { agentType: "m7i.large" } },
      artifacts: { zooKeeper },
      artifactMirror: "https://files.example.com",
      owner: "me",
    };

    expect(readContext({ CDKTF_MESOS_MONTHLY_BUDGET: "400.5" }, context)).toMatchObject({
      settings: { agentCount: 5, masterCount: 1, given: ["agentCount"] },
      artifacts: {
        artifacts: { zooKeeper: [expect.anything()] },
        artifactMirror: "https://files.example.com",
      },
      groups: { Big: { agentType: "m7i.large" } },
      monthlyBudget: 400.5,
    });
    expect(() => readContext({ CDKTF_MESOS_MONTHLY_BUDGET: "none" }, context)).toThrow(
      'CDKTF_MESOS_MONTHLY_BUDGET must be a number of US dollars above 0, got "none"',
    );
    expect(
      readContext({}, { hosts: { user: "me", masters: [{ name: "one", host: "a" }], agents: ["a"] } }),
    ).toMatchObject({
      settings: { agentCount: 1, hasCombinedHost: true, volumeHost: "one" },
    });
    expect(readContext({}, { hosts: { user: "me", masters: ["a"], agents: ["b", "c"] } })).toMatchObject({
      settings: { agentCount: 2, onOwnHosts: true },
      hosts: { agents: [{ host: "b" }, { host: "c" }] },
    });
  });
});
