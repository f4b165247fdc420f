/** The settings of the demo shop that the manual of `DOCUMENTED_RELEASE` shows must stay valid. The changelog lists each exception here. */
import { DOCUMENTED_RELEASE, extractCommit } from "../../development/package/extract-commit";
import { readContext, StateLocation } from "../../lib/app";
import { REPOSITORY } from "../docs/pages";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { MANUAL, manualIn, snippetsOf, textOf } from "./manual";

type Context = Record<string, unknown>;

/** The settings that are refused on purpose, with a part of the message. */
const REFUSED: Readonly<Record<string, string>> = {};

const NETWORK = {
  vpcId: "vpc-0123456789abcdef0",
  vpcCidr: "172.31.0.0/16",
  availabilityZones: ["eu-west-1a"],
  privateSubnetIds: ["subnet-0aaaaaaaaaaaaaaaa"],
  privateRouteTableIds: ["rtb-0123456789abcdef0"],
};
const HOSTS = { user: "admin", masters: [{ host: "192.168.1.11" }], agents: [{ host: "192.168.1.12" }] };

/** Puts a fragment of cdktf.json where its page says. */
function contextOf(fragment: string): Context {
  const given = JSON.parse(`{${fragment}}`) as Context;
  if ("context" in given) return given.context as Context;
  if ("agents" in given || "firewall" in given || fragment.includes("gate.example.com"))
    return { hosts: { ...HOSTS, ...given } };
  return { ...("bastion" in given && { network: NETWORK }), ...given };
}

function refusalOf(context: Context): string | undefined {
  try {
    readContext({}, context);
    StateLocation.from(REPOSITORY, context.state, {});
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

const { directory, remove } = temporaryDirectory();
afterAll(remove);

it(`the settings in the manual of ${DOCUMENTED_RELEASE} are still valid`, () => {
  extractCommit(REPOSITORY, DOCUMENTED_RELEASE, MANUAL, directory);
  const manual = manualIn(directory);
  const text = textOf(manual);
  const fragments = [
    ...snippetsOf(manual, "json").flatMap(({ code }) => (code.startsWith('"') ? code : [])),
    ...(text.match(/(?<=`)"\w+": [^`]+(?=`)/g) ?? []),
    // the defaults in the table of settings
    ...[...text.matchAll(/^\| `(\w+)` \| `CDKTF_MESOS_\w+` \| `([^`]+)` \|/gm)].map(
      ([, name, value = ""]) => `"${name}": ${/^(?:\d+|true|false)$/.test(value) ? value : `"${value}"`}`,
    ),
  ];

  const refused = fragments.flatMap((fragment) => {
    const refusal = refusalOf(contextOf(fragment));
    return refusal === undefined ? [] : [[fragment, refusal]];
  });

  expect(fragments).toEqual(expect.arrayContaining(['"masterType": "t3.small"']));
  expect(Object.fromEntries(refused)).toEqual(
    Object.fromEntries(Object.entries(REFUSED).map(([key, part]) => [key, expect.stringContaining(part)])),
  );
});
