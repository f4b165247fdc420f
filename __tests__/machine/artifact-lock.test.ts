import type { Block } from "../../client/stacks/template";
import { ArtifactSource, type MesosClusterProps } from "../../lib";
import { testCluster, testStack } from "../support/stacks";
import { configurationOf } from "../support/template";

/** The triggers that make the lock again. */
function triggers(props: Partial<MesosClusterProps>): unknown {
  const stack = testStack();
  testCluster(stack, props);
  const all = Object.entries(configurationOf(stack).resource?.terraform_data as Record<string, Block>);
  return all.find(([id]) => id.includes("Artifact_Lock_Master1"))?.[1].triggers_replace;
}

const DOWNLOAD = ArtifactSource.download("https://example.com/file.deb", { sha256: "0".repeat(64) });

describe("the artifact lock", () => {
  it.each<Partial<MesosClusterProps>>([
    { masterType: "t3.large", agentCount: 5 },
    { artifacts: { node: [DOWNLOAD] } },
    { artifactFolder: "artifacts" },
  ])("outlives other machines, another Node and a saved folder: %#", (props) =>
    expect(triggers(props)).toEqual({ sources: (triggers({}) as Block).sources }),
  );

  it.each<Partial<MesosClusterProps>>([
    { artifacts: { mesos: [DOWNLOAD] } },
    { artifacts: { weaveImages: [ArtifactSource.image("me/weave:1")] } },
    { artifactMirror: "https://mirror.example" },
  ])("is made again for other sources: %#", (props) => expect(triggers(props)).not.toEqual(triggers({})));

  it("reaches the agents that AWS scales in their secret", () => {
    const stack = testStack();
    testCluster(stack).addScalingGroup("Burst", { agentType: "t3.large", minCount: 1, maxCount: 2 });

    expect(JSON.stringify(configurationOf(stack).resource?.aws_secretsmanager_secret_version)).toMatch(
      /lock\W+ = base64gzip\(terraform_data\.\w+Artifact_Lock_Record_\w+\.output/,
    );
  });
});
