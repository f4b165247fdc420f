import * as path from "node:path";
import { DockerEngine } from "../../../development/docker/docker-engine";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";
import { describeCluster, lab, type RunOptions } from "../harness";
import type { Step } from "../harness/drill";
import { buildImages, type Image } from "./images/build-images";
import { isObservation, mismatches, play, type Scene } from "./scene";
import { dockerSide } from "./sides/docker-side";
import { ourSide } from "./sides/our-side";
import { copyProject, SERVER, type Side } from "./sides/side";
import { addVisitors } from "./sides/visitors";

/** A project that runs under Docker and under us. */
export interface Comparison {
  /** Name of its cluster. */
  readonly name: string;
  /** Its folder in `projects`. */
  readonly project: string;
  readonly images: readonly Image[];
  /** Starts the project. */
  readonly deploy: Scene;
  /** Each must pass alone, and leave the project running. */
  readonly drills: readonly (readonly [name: string, title: string, scene: Scene])[];
}

interface Sides {
  readonly engine: DockerEngine;
  readonly docker: Side;
  readonly ours: Side;
}

/** Declares a cluster of one server beside a Docker engine, and drills that compare the two. */
export function describeComparison(comparison: Comparison): void {
  const { name, images, deploy, drills } = comparison;
  describeCluster<LabPlace, Sides>(
    {
      name,
      masters: 1,
      agents: 1,
      machines: lab({
        mesosDisk: true,
        prepare: async ({ print }) => ({ images: await buildImages(images, print) }),
      }),
      start: (place, options) => startSides(comparison, place, options),
      deploy: { title: "starts under Docker, and after new and deploy", play: compare(deploy) },
      stop: ({ engine }) => engine.close(),
    },
    (drill) => drill.each(drills.map(([name, title, scene]) => ({ name, title, play: compare(scene) }))),
  );
}

async function startSides(
  { project, images }: Comparison,
  place: LabPlace,
  { print }: RunOptions,
): Promise<Sides> {
  const ours = await ourSide(place, copyProject(project, path.join(place.directory, "compose")), print);
  const directory = path.join(place.directory, "docker");
  const engine = await DockerEngine.start({ directory, addresses: [SERVER, WEB_ADDRESS], print });
  try {
    const docker = await dockerSide(
      engine,
      copyProject(project, directory),
      await buildImages(images, print),
    );
    await Promise.all([docker, ours].map(addVisitors));
    return { engine, docker, ours };
  } catch (error) {
    await engine.close();
    throw error;
  }
}

function compare(scene: Scene): Step<Sides>["play"] {
  return async ({ docker, ours }, report) => {
    const found = mismatches(scene, ...(await Promise.all([play(scene, docker), play(scene, ours)])));
    if (found.length > 0) throw new Error(found.join("\n"));
    const observations = scene.filter(isObservation);
    const differing = observations.filter(({ deliberate }) => deliberate).length;
    if (observations.length > 0)
      report(`${observations.length - differing} the same, ${differing} deliberately different`);
  };
}
