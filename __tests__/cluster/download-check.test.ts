import { Testing } from "cdktf";
import { allLocalProvisionersOf, type Template } from "../../client/stacks/template";
import { ArtifactSource, MachineImage, type MesosClusterProps } from "../../lib";
import { testCluster, testStack } from "../support/stacks";

function inputOf(props: Partial<MesosClusterProps>) {
  const stack = testStack();
  testCluster(stack, props);
  const step = allLocalProvisionersOf(JSON.parse(Testing.synth(stack)) as Template).find(
    ({ name }) => name === "check-downloads",
  );
  if (step?.name !== "check-downloads") throw new Error("the cluster has no such step");
  return step.input;
}

it.each([
  ["the defaults", {}, ["mesos", "node", "weaveImages"]],
  ["Ubuntu 26.04", { image: MachineImage.ubuntu2604() }, ["mesos", "node", "weaveImages"]],
  ["a mirror", { artifactMirror: "https://mirror.example.com" }, ["weaveImages"]],
  ["saved artifacts", { artifactFolder: "saved" }, []],
  ["an own image", { image: MachineImage.fromId("ami-0123456789abcdef0", "admin") }, []],
  ["Mesos on the image", { artifacts: { mesos: [ArtifactSource.onImage()] } }, ["node", "weaveImages"]],
])("a first deploy with %s looks up only what machines download from others", (_, props, names) => {
  expect(Object.keys(inputOf(props).routes).sort()).toEqual(names);
});

it.each([
  [MachineImage.debian13(), ["trixie", "noble"], true],
  [MachineImage.debian12(), ["bookworm", "jammy"], false],
])("only packages for the machines' system count", (image, codenames, hasDownload) => {
  const input = inputOf({ image });
  expect(input.codenames).toEqual(codenames);
  expect(input.routes.mesos?.some(({ kind }) => kind === "download")).toBe(hasDownload);
});
