import type { ImageSettings } from "../../../simulation/lab/programs/package/image-registry";

/** An image like one that people run, made of Debian packages. */
export interface AppImage {
  /** Name with a tag, as in a registry. */
  readonly image: string;
  /** Its special requirement or behaviour, for the title of its drill. */
  readonly needs: string;
  readonly packages: readonly string[];
  /** Folders whose content is in the image too: those in `files`, or absolute paths. */
  readonly files: readonly string[];
  readonly settings: ImageSettings;
  /** The variables that its documentation asks people to set. */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Memory for those that the synth warns of, in MiB.
   *
   * @default - that of a `MesosTask`
   */
  readonly memoryMiB?: number;
  readonly port: number;
  /** A Bash command that uses the application, run in its container. */
  readonly work: string;
  /** Expected output of that command. `heapMiB` in it must fit into the memory limit. */
  readonly result: RegExp;
}

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const ENTRYPOINT = ["docker-entrypoint.sh"];
const NODE = ["nodejs", "iputils-ping"];
const JAVA = ["openjdk-17-jre-headless"];
const MARIADB = ["mariadb-server", "mariadb-client"];
const SMALL = ["redis-server", "memcached", "nginx-light", "openssh-server", "git", "s6"];

/** Name of the stack that `main.ts` here has. */
export const IMAGES_STACK = "images";

/** Variable with the names of its tasks. */
export const IMAGES_VARIABLE = "LAB_IMAGES";

/** Applications whose images need different things of the machine that runs them. */
export const APP_IMAGES: readonly AppImage[] = [
  {
    image: "postgres:17",
    needs: "prepares its folder as root, and changes to its own user",
    packages: ["postgresql-15"],
    files: ["postgres"],
    settings: {
      Entrypoint: ENTRYPOINT,
      Cmd: ["postgres"],
      Env: [`PATH=/usr/lib/postgresql/15/bin:${PATH}`, "PGDATA=/var/lib/postgresql/data"],
    },
    environment: { POSTGRES_PASSWORD: "secret" },
    port: 5432,
    work: "PGPASSWORD=secret /usr/lib/postgresql/15/bin/psql -h 127.0.0.1 -U postgres -c 'SELECT 6 * 7'",
    result: /\b42\b/,
  },
  {
    image: "mariadb:11.8",
    needs: "creates a database at its first start",
    packages: MARIADB,
    files: ["mariadb"],
    settings: { Entrypoint: ENTRYPOINT, Cmd: ["mariadbd"] },
    environment: { MARIADB_ROOT_PASSWORD: "secret" },
    port: 3306,
    work: "mariadb -h 127.0.0.1 -u root -psecret -e 'SELECT 6 * 7'",
    result: /\b42\b/,
  },
  {
    image: "mysql:8.4",
    needs: "needs more than 256 MiB",
    packages: MARIADB,
    files: ["mariadb", "mysql"],
    settings: { Entrypoint: ENTRYPOINT, Cmd: ["mysqld"] },
    environment: { MARIADB_ROOT_PASSWORD: "secret" },
    port: 3306,
    work: "mariadb -h 127.0.0.1 -u root -psecret -e 'SELECT 6 * 7'",
    result: /\b42\b/,
  },
  {
    image: "redis:8",
    needs: "gives up all capabilities",
    packages: SMALL,
    files: ["redis"],
    settings: { Entrypoint: ENTRYPOINT, Cmd: ["redis-server"], WorkingDir: "/data" },
    port: 6379,
    work: "redis-cli SET answer 42 && redis-cli GET answer",
    result: /\b42\b/,
  },
  {
    image: "memcached:1.6",
    needs: "refuses root",
    packages: SMALL,
    files: [],
    settings: { User: "memcache", Entrypoint: ["memcached"] },
    port: 11211,
    work: talk(11211, String.raw`set answer 0 0 2\r\n42\r\nget answer\r\nquit\r\n`),
    result: /\b42\b/,
  },
  {
    image: "nginx:1.29",
    needs: "writes to the container's output by its name",
    packages: SMALL,
    files: ["nginx"],
    settings: { Entrypoint: ["/docker-entrypoint.sh"], Cmd: ["nginx", "-g", "daemon off;"] },
    port: 80,
    work: get(80),
    result: /200 OK[^]*nginx$/m,
  },
  {
    image: "rabbitmq:4",
    needs: "finds itself by its host name",
    packages: ["rabbitmq-server"],
    files: ["rabbitmq"],
    settings: {
      Entrypoint: ENTRYPOINT,
      Cmd: ["rabbitmq-server"],
      Env: [`PATH=/usr/lib/rabbitmq/bin:${PATH}`, "RABBITMQ_LOGS=-"],
    },
    port: 5672,
    work: `${talk(5672, String.raw`AMQP\0\0\11\1`, "head --bytes=200")} | tr -d '\\0'`,
    result: /publisher_confirms/,
  },
  {
    image: "node-app:1",
    needs: "has a user of its own",
    packages: NODE,
    files: ["node"],
    settings: {
      User: "app",
      Cmd: ["node", "server.js"],
      WorkingDir: "/app",
      Env: [`PATH=${PATH}`, "PORT=3000"],
    },
    port: 3000,
    work: get(3000),
    result: /"uid":1000,"home":"\/home\/app"/,
  },
  {
    image: "uptime-kuma:2",
    needs: "sends pings",
    packages: NODE,
    files: ["node"],
    settings: {
      User: "1000",
      Cmd: ["node", "server.js"],
      WorkingDir: "/app",
      Env: [`PATH=${PATH}`, "PORT=3001"],
    },
    port: 3001,
    work: get(3001, "/ping"),
    result: /"code":0/,
  },
  {
    image: "java-app:1",
    needs: "has a user and a group of its own",
    packages: JAVA,
    files: ["java"],
    settings: { User: "app:app", ...java(8080) },
    port: 8080,
    work: get(8080),
    result: /"home":"\/home\/app"/,
  },
  {
    image: "keycloak:26.4",
    needs: "takes most of the memory limit for its heap",
    packages: JAVA,
    files: ["java"],
    settings: { User: "1000", ...java(8080, "-XX:MaxRAMPercentage=70", "-XX:InitialRAMPercentage=50") },
    port: 8080,
    work: get(8080),
    result: /200 OK/,
  },
  {
    image: "elasticsearch:9.2.2",
    needs: "refuses root, and has a setting with a dot in its name",
    packages: JAVA,
    files: ["java", "elasticsearch"],
    settings: { User: "1000:0", Entrypoint: ENTRYPOINT, ...java(9200, "-XX:MaxRAMPercentage=45") },
    environment: { "discovery.type": "single-node" },
    memoryMiB: 2048,
    port: 9200,
    work: get(9200),
    result: /200 OK/,
  },
  {
    image: "s6-overlay:3",
    needs: "wants the process id 1",
    packages: SMALL,
    files: ["s6-overlay"],
    settings: { Entrypoint: ["/init"] },
    port: 6379,
    work: "redis-cli SET answer 42 && redis-cli GET answer",
    result: /\b42\b/,
  },
  {
    image: "gitea:1.25",
    needs: "has an SSH server that changes the root folder of each login",
    packages: SMALL,
    files: ["gitea"],
    settings: { Entrypoint: ["/usr/bin/entrypoint"], Cmd: ["/usr/sbin/sshd", "-D", "-e", "-f", "/dev/null"] },
    port: 22,
    work: `GIT_SSH_COMMAND='ssh -i /etc/key -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null' \\
      git clone ssh://git@127.0.0.1/home/git/app.git "$(mktemp --directory)" 2>&1`,
    result: /empty repository/,
  },
];

/** Name of an image's task, and of its drill. */
export function taskNameOf({ image }: AppImage): string {
  return image.replace(/:.*/, "");
}

function java(port: number, ...options: string[]): ImageSettings {
  const program = "/usr/lib/jvm/java-17-openjdk-amd64/bin/java";
  return { Cmd: [program, ...options, "/app/App.java"], Env: [`PATH=${PATH}`, `PORT=${port}`] };
}

/** A command that sends a text to a port, and prints the answer. */
function talk(port: number, text: string, read = "cat"): string {
  return `exec 3<>/dev/tcp/127.0.0.1/${port} && printf '${text}' >&3 && ${read} <&3`;
}

function get(port: number, path = "/"): string {
  return talk(port, `GET ${path} HTTP/1.0\\r\\n\\r\\n`);
}
