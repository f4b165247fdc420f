import { Annotations, type TerraformStack } from "cdktf";
import { commaText, commandWord, LIST_FORMS, networkList } from "./context-text";
import { plainName } from "../../private/misspelt-key";

/** Text that shows what to write instead of a key, with the key's own value. */
type Way = (value: unknown) => string;

const variable =
  (name: string): Way =>
  (value) =>
    `Run: export TF_VAR_${name}=${commandWord(value)}`;
const networks =
  (name: string): Way =>
  (value) =>
    variable(name)(networkList(value));
const setting =
  (name: string, example: string): Way =>
  (value) =>
    `Write "${name}": ${JSON.stringify(commaText(value) ?? example)}`;
const secret =
  (name: string): Way =>
  () =>
    `Remove it from the file, which others may read, and run: export TF_VAR_${name}=…`;
const REGION = variable("aws_region");
const KEY_NAME = variable("aws_key_name");
const TAGS = setting("clusterTags", LIST_FORMS.clusterTags);
const ZONES: Way = (value) => {
  const [first, second = "ZONE", ...more] = (commaText(value) ?? "ZONE").split(",");
  const way = setting("clusterZones", "")(`${first},${second}`);
  return more.length > 0 ? `A cluster has two zones. ${way}` : way;
};
const VOLUMES = () => "Masters have a volume of 20 GiB and agents one of 50 GiB, which cannot be set";
const IMAGE = setting("machineImage", "ami-…");
const NETWORK = () => 'Describe an existing VPC in "network"';

/** Keys that people expect in `context` of cdktf.json, but that set nothing there, each with the right way. */
const INSTEAD: Readonly<Record<string, Way>> = {
  clusterSecret: secret("cluster_secret"),
  privateKeyFile: variable("private_key_file"),
  adminCidrs: networks("admin_cidrs"),
  shopCidrs: networks("shop_cidrs"),
  sshPort: variable("ssh_port"),
  sshTimeoutSec: variable("ssh_timeout_sec"),
  taskTimeoutSec: variable("task_timeout_sec"),
};

/** More such keys, which apply only to a cluster on AWS. */
const INSTEAD_ON_AWS: Readonly<Record<string, Way>> = {
  accessKey: secret("access_key"),
  secretKey: secret("secret_key"),
  sessionToken: secret("session_token"),
  awsRegion: REGION,
  region: REGION,
  awsKeyName: KEY_NAME,
  keyName: KEY_NAME,
  masters: () => 'Write "masterCount", or list machines of your own in "hosts"',
  agents: () => 'Write "agentCount", or list machines of your own in "hosts"',
  tags: TAGS,
  awsTags: TAGS,
  defaultTags: TAGS,
  requiredTags: TAGS,
  availabilityZone: ZONES,
  availabilityZones: ZONES,
  zones: ZONES,
  volumeSize: VOLUMES,
  diskSize: VOLUMES,
  rootVolumeSize: VOLUMES,
  instanceType: () => 'Write "masterType" and "agentType"',
  ami: IMAGE,
  image: IMAGE,
  imageId: IMAGE,
  vpc: NETWORK,
  vpcId: NETWORK,
  vpcCidr: NETWORK,
  subnetIds: NETWORK,
  spot: () => 'Add spot instances in "agentGroups"',
  budget: () => 'Write "monthlyBudget"',
};

/** Warns at synth about keys in `context` of cdktf.json that look like settings and are none. They may be the user's own. */
export function warnOfUnreadKeys(stack: TerraformStack, isOnAws = true): void {
  const known = Object.entries({ ...INSTEAD, ...(isOnAws && INSTEAD_ON_AWS) });
  const ways = new Map(known.map(([name, way]) => [plainName(name), way]));
  for (const [key, value] of Object.entries(stack.node.getAllContext() as object)) {
    const way = ways.get(plainName(key));
    if (way === undefined) continue;
    Annotations.of(stack).addWarning(
      `context.${key} in cdktf.json is not a setting of the cluster. ${way(value)} (Ignore this if the key is your own.)`,
    );
  }
}
