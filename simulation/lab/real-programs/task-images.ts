import * as fs from "node:fs";
import * as path from "node:path";
import { findImage, type Image, IMAGES, unpackImage } from "../../mesos/image";
import { ANY_TAG } from "../../mesos/registry/registry-server";
import { addImage, type Blob, contentOf, imageConfig, packLayer } from "../programs/package/image-registry";

/** Host from which Mesos pulls images whose names have no registry. */
export const DOCKER_HUB = "registry-1.docker.io";

const PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Programs of the host that are in the images of Prometheus, if the host has them. */
const PROMETHEUS = [
  "/usr/bin/prometheus",
  "/usr/bin/prometheus-node-exporter",
  "/usr/bin/prometheus-alertmanager",
  // Debian's build does not contain its templates.
  "/usr/share/prometheus/alertmanager/default.tmpl",
  "/usr/share/prometheus/alertmanager/email.tmpl",
];

/**
 * Builds the images of the simulated services, because a real Mesos pulls images from a registry.
 *
 * @param base layer with the programs that they need
 * @param directory the registry's folder
 */
export async function buildTaskImages(base: Blob, directory: string): Promise<void> {
  const baseContent = contentOf(base);
  for (const name of imageNames()) {
    const image = findImage(name) as Image;
    const layer = await layerOf(image, path.join(directory, "root"));
    const { entrypoint, cmd, env = {}, workdir } = image.manifest;
    const settings = {
      Entrypoint: entrypoint,
      Cmd: cmd,
      Env: [PATH, ...Object.entries(env).map(([key, value]) => `${key}=${value}`)],
      WorkingDir: workdir,
    };
    const names = [name.includes("/") ? name : `library/${name}`];
    const config = imageConfig(settings, [baseContent, contentOf(layer)]);
    addImage({ names, tag: ANY_TAG, config, layers: [base, layer] }, directory);
  }
}

function imageNames(): string[] {
  return fs
    .readdirSync(IMAGES, { recursive: true, encoding: "utf8" })
    .filter((file) => path.basename(file) === "image.json")
    .map((file) => path.dirname(file));
}

async function layerOf(image: Image, root: string): Promise<Blob> {
  fs.mkdirSync(root, { recursive: true });
  unpackImage(image, root);
  if (image.manifest.include?.includes("shared/prometheus")) {
    for (const program of PROMETHEUS.filter((file) => fs.existsSync(file))) {
      fs.mkdirSync(path.join(root, path.dirname(program)), { recursive: true });
      fs.copyFileSync(program, path.join(root, program));
    }
  }
  const layer = await packLayer(root);
  fs.rmSync(root, { recursive: true });
  return layer;
}
