import * as fs from "node:fs";
import * as path from "node:path";
import { START_VARIABLE } from "../../../../lib/contracts/container-spec";
import { nodeArchive } from "../../../../lib/machine/setup/machine-files";
import { modesFor } from "../../../../simulation/aws/account/namespace";
import { OwnImages } from "../../../../simulation/rehearsal/mesos/own-images";
import { within } from "../../../../simulation/lab/within";
import { addImageArchive } from "../../../../simulation/mesos/registry/image-archive";
import { launchedCheck } from "../../../launcher/support/launched-check";
import { shipped } from "../../../rootfs/sandbox";
import { OWN_IMAGE_SAYS, ownImage } from "../../mesos/own-image";
import { NodeCluster } from "../node-cluster";
import { temporaryDirectory } from "../support";

/** Only root can make this image, whose files have several owners. */
const describeAsRoot = process.getuid?.() === 0 ? describe : describe.skip;

const ARCHIVE = "/opt/cdktf-mesos/received.tar.gz";
const MESOS = "/var/lib/mesos/agent";

describeAsRoot.each(modesFor(0))("an image that a rehearsal was given, in $name", (mode) => {
  const { directory, remove } = temporaryDirectory();
  let cluster: NodeCluster;
  let images: OwnImages;
  let master: string;
  let agents: readonly string[];

  beforeAll(async () => {
    const registries = path.join(directory, "registries");
    fs.mkdirSync(registries);
    const layout = await ownImage(directory);
    for (const tag of ["1", "latest"])
      await addImageArchive(layout, registries, `registry.example/me/web:${tag}`);
    images = new OwnImages(registries);
    const options = { masters: 1, agents: 2, resources: "cpus:1;mem:1024", connected: true, images, mode };
    cluster = new NodeCluster(options);
    await cluster.boot();
    master = cluster.masters[0] ?? "";
    agents = cluster.running.filter((address) => address !== master);
    for (const agent of agents) {
      cluster.write(agent, ARCHIVE, "");
      fs.writeFileSync(cluster.onHost(agent, ARCHIVE), Buffer.from(nodeArchive("agent"), "base64"));
    }
  });
  afterAll(async () => {
    await cluster.close();
    remove();
  });

  /** Starts a task, waits for a text of mesos-execute, looks at the task, ends it, and checks that it leaves nothing. */
  async function run(
    image: string,
    text: string,
    look = () => Promise.resolve([""]),
    program = {},
    network: object = { name: "weave" },
    check = {},
  ) {
    const variables = [
      { name: START_VARIABLE, value: "{}" },
      { name: "SERVE", value: "yes" },
    ];
    const task = {
      name: "web",
      task_id: { value: "web" },
      agent_id: { value: "" },
      resources: [{ name: "cpus", type: "SCALAR", scalar: { value: 0.1 } }],
      command: { shell: false, environment: { variables }, ...program },
      container: {
        type: "MESOS",
        mesos: { image: { type: "DOCKER", docker: { name: image } } },
        network_infos: [network],
      },
      discovery: { visibility: "CLUSTER", name: "web", ports: { ports: [{ number: 8080 }] } },
      health_check: {
        type: "HTTP",
        http: { port: 8080, path: "/file" },
        delay_seconds: 0,
        interval_seconds: 0.1,
        ...check,
      },
    };
    cluster.write(master, "/task.json", JSON.stringify(task));
    // Or the wait below may find its text in the output of the previous task.
    cluster.write(master, "/said", "");
    const execute = `mesos-execute --master=${master}:5050 --task=file:///task.json >/said 2>&1`;
    const command = cluster.instance(master).machine.start(["bash", "-c", `exec ${execute}`]);
    await cluster.mustRun(master, `until grep '${text}' /said; do sleep 0.1; done`);
    const seen = await look();
    await command.end(0);
    // Or the next test may find this container beside its own.
    const left = `ip -oneline link | grep ' veth' || true; ls ${MESOS}/provisioner/containers || true`;
    await within(20, "the end of the container", async () => expect(await onAgents(left)).toEqual(["", ""]));
    return { seen, said: await cluster.mustRun(master, "cat /said") };
  }

  const onAgents = (script: string) => Promise.all(agents.map((agent) => cluster.mustRun(agent, script)));

  it("runs as on an agent, is reached by its name from all machines, and leaves nothing", async () => {
    const ask = "curl --silent --fail http://web.mesos-executeinstance.weave.local:8080/file";
    const { seen } = await run("registry.example/me/web:1", "healthy?: 1", () => onAgents(ask));

    expect(seen).toEqual(["of an image", "of an image"]);
    const output = await onAgents(`cat ${MESOS}/frameworks/*/executors/web/runs/latest/stdout || true`);
    expect(output.join("")).toBe(mode.hasAllUsers ? OWN_IMAGE_SAYS : OWN_IMAGE_SAYS.replace("33", "82"));
    expect(images.advice?.split(",")[0]).toBe(
      mode.hasAllUsers ? undefined : "All files of a task belonged to its user",
    );
  });

  it("passes its very first check as a Compose service, though that begins before it listens", async () => {
    const settings = { [START_VARIABLE]: '{"init":"none"}', SERVE: "yes" };
    const environment = { variables: Object.entries(settings).map(([name, value]) => ({ name, value })) };
    const check = { ...launchedCheck(["", "check-port", "8080", "/file"]), grace_period_seconds: 0 };
    const { said } = await run(
      "registry.example/me/web:1",
      "healthy?",
      undefined,
      { environment },
      undefined,
      check,
    );

    expect(said.match(/healthy.*/)?.[0]).toBe("healthy?: 1");
  });

  it("gets no health checks while a backup has stopped it", async () => {
    const script = fs.readFileSync(shipped("machines/scripts/backups/bin/volume-data"), "utf8");
    const functions = script.slice(0, script.lastIndexOf("\ntrap "));
    const pause = `${functions}\nif [[ $(processes web) ]]; then freeze web; sleep 5; thaw; sleep 0.5; echo paused; fi`;
    const check = { timeout_seconds: 1, consecutive_failures: 3 };
    const look = () => onAgents(pause);
    const { seen, said } = await run("registry.example/me/web:1", "healthy?: 1", look, {}, undefined, check);

    expect(seen.join("")).toBe("paused\n");
    expect(said).not.toContain("TASK_KILL");
  });

  it("leaves the digest of the tag latest in its sandbox, by which it starts again", async () => {
    const files = `${MESOS}/frameworks/*/executors/web/runs/latest/image-digest`;
    const look = () => onAgents(`cat ${files} || true`);
    // those of the tasks of earlier tests
    await onAgents(`rm -f ${files}`);
    const digest = (await run("registry.example/me/web", "healthy?: 1", look)).seen.join("").trim();

    expect(digest).toMatch(/^sha256:[0-9a-f]{64}$/);
    const { seen } = await run(`registry.example/me/web@${digest}`, "healthy?: 1", look);
    expect(seen.join("")).toBe(`${digest}\n${digest}\n`);
  });

  it("has its own programs in PATH", async () => {
    const id = { value: "id", arguments: ["id", "-u"] };
    const { said } = await run("registry.example/me/web:1", "TASK_F", undefined, id);

    expect(said).toContain("TASK_FINISHED");
  });

  it("has the names of its application at 127.0.0.11, and its extra hosts", async () => {
    const labels = { labels: [{ key: "cdktf-mesos:names", value: "blog own cache" }] };
    // nslookup asks over UDP only, as musl did until 1.2.4
    const script =
      "grep nameserver /etc/resolv.conf; for name in cache db nas; do ping $name; done; " +
      "busybox nslookup -type=a own | grep -c 10.32";
    const ping =
      'ping() { echo "$1 $(busybox ping -c 1 -w 1 "$1" 2>&1 | grep -Eo -m 1 "([0-9]+[.]){3}[0-9]+|bad address")"; }';
    const variables = [
      {
        name: START_VARIABLE,
        value: JSON.stringify({ user: "root", extraHosts: { nas: "192.0.2.7", six: "::1" } }),
      },
    ];
    const program = { shell: true, value: `${ping}; ${script}`, environment: { variables } };
    await run("registry.example/me/web:1", "TASK_F", undefined, program, { name: "weave-aliases", labels });

    const output = await onAgents(`cat ${MESOS}/frameworks/*/executors/web/runs/latest/stdout || true`);
    expect(output.join("")).toMatch(
      /nameserver 127\.0\.0\.11\ncache 10\.32\.\d+\.\d+\ndb bad address\nnas 192\.0\.2\.7\n1\n/,
    );
  });

  it("is refused as by Mesos", async () => {
    const { said } = await run("registry.example/me/web:2", "REASON_CONTAINER_LAUNCH_FAILED");

    expect(said).toContain("registry.example has no such image or tag: manifest unknown");
  });
});

describe("a rehearsal without an image", () => {
  it("says how to run it, unless it is simulated", () => {
    const images = new OwnImages();

    expect(images.isReal("weaveworksdemos/payment:0.4.3")).toBe(false);
    expect(images.advice).toBeUndefined();
    expect(images.isReal("registry.example/me/web:1")).toBe(false);
    expect(images.advice).toMatch(/Placeholders.*: registry\.example\/me\/web:1\. .*--image FILE/);
  });

  it("names an image that no task uses, and the host's missing prerequisites", () => {
    expect(new OwnImages("/nowhere", undefined, ["team/other:1.2"]).advice).toBe(
      "No task has this image that you have given: team/other:1.2.",
    );
    expect(new OwnImages(undefined, "an x86 processor", ["app.tar"]).advice).toContain(
      "needs an x86 processor",
    );
  });
});
