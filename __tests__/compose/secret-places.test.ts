/** A secret goes only where the user has sent it. Each test synthesizes a project, and looks at all that a deploy would send. */
import * as fs from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { TerraformStack, Testing } from "cdktf";
import {
  BuildSecret,
  ComposeApplication,
  ComposeMount,
  type ComposeServiceOptions,
  Environment,
  HostCluster,
  type IMesosCluster,
  MesosTask,
  TaskFile,
  TaskImage,
} from "../../lib";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { VolumeUpload } from "../../lib/task/volumes/uploads/volume-upload";
import { withKnownImages } from "./known-images";
import { type Files, writeProject } from "./projects";

interface Options {
  readonly environment?: string;
  readonly shell?: Readonly<Record<string, string>>;
  readonly services?: Record<string, ComposeServiceOptions>;
  /** Declares more, before or after the application. */
  readonly before?: Declare;
  readonly after?: Declare;
}

type Declare = (stack: TerraformStack, cluster: IMesosCluster, folder: string) => unknown;

function declare(
  yaml: string,
  files: Files,
  { environment = "production", shell, ...options }: Options = {},
) {
  const [folder, outdir] = [writeProject({ "compose.yaml": yaml, ...files }), writeProject({})];
  const variables = { ...shell, CDKTF_MESOS_ENVIRONMENT: environment };
  Object.assign(process.env, variables);
  try {
    const app = Testing.app({ outdir });
    const { stack } = new Environment(new TerraformStack(app, "blog"), "Environment", {
      names: ["staging", "pr-*"],
    });
    const hosts = [{ host: "192.0.2.11" }];
    const ssh = { privateKeyFile: join(folder, "deploy-key") };
    const cluster = new HostCluster(stack, "Mesos", {
      clusterName: "blog",
      masters: hosts,
      agents: hosts,
      ssh,
    });
    return withKnownImages(() => {
      options.before?.(stack, cluster, folder);
      const props = { cluster, applicationName: "blog", files: [folder], services: options.services };
      const { volume } = new ComposeApplication(stack, "Blog", props);
      options.after?.(stack, cluster, folder);
      return { stack, cluster, volume, assets: join(outdir, "stacks", stack.node.id, "assets") };
    });
  } finally {
    for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
  }
}

/** The files of a project that its uploads, its builds and the `files` of its tasks get. */
function sent(...args: Parameters<typeof declare>) {
  const { stack, cluster, volume, assets } = declare(...args);
  Testing.synth(stack);
  const written = fs.readdirSync(assets, { recursive: true, encoding: "utf8" }).sort();
  const manifests = written
    .filter((path) => path.endsWith("manifest.json"))
    .map((path) => JSON.parse(fs.readFileSync(join(assets, path), "utf8")) as { withdrawn?: string[] });
  const entries = (volume ? VolumeUpload.into(volume) : []).flatMap((upload) => upload.entries);
  const inVolume = (form: RegExp) =>
    entries.filter(({ content }) => form.test(content)).map(({ path }) => path.replace("folders/", ""));
  const task = (name: string) =>
    TaskRegistry.of(cluster).specs.find(({ taskName }) => taskName.endsWith(name));
  return {
    uploaded: inVolume(/^file:[1-9]/),
    emptied: inVolume(/^file:0/),
    withdrawn: manifests.flatMap(({ withdrawn = [] }) => withdrawn),
    built: written
      .filter((path) => fs.statSync(join(assets, path)).isFile())
      .flatMap((path) => path.split("/context/")[1] ?? []),
    filesOf: (name: string) => Object.keys(task(name)?.files ?? {}),
    archiveOf: (name: string) => gunzipSync(task(name)?.archive?.gzipped ?? Buffer.of()).toString(),
    warnings: stack.node
      .findAll()
      .flatMap(({ node }) =>
        node.metadata.filter(({ type }) => type === "@cdktf/warn").map(({ data }) => String(data)),
      ),
  };
}

const HTML = "/usr/share/nginx/html";
const ENV = { ".env": "DB_PASSWORD=canary" };
const SECRETS = { ...ENV, "prod.env": "A=canary", "keys/db": "canary" };
const ofStaging = (files: Files) =>
  Object.fromEntries(Object.keys(files).map((path) => [`${path}.staging`, "A=other"]));

/** A project with all kinds of files, whose service `web` has these keys. */
const project = (keys: string, others = "") => `
services:
  web: { ${keys} }
  db: { image: "app:1", env_file: prod.env, secrets: [db] }
  ${others}
secrets: { db: { file: keys/db } }`;

describe("a mounted folder that is served", () => {
  const SITE = { "index.html": "hello", ...SECRETS, ...ofStaging(SECRETS), ".env.bak": "A=canary" };
  const CONFIG = "./conf:/etc/nginx/conf.d:ro";

  it.each<[string, Files]>([
    [`image: nginx, volumes: [".:${HTML}"]`, {}],
    [`image: nginx, volumes: [".:${HTML}"]`, { "public/a": "" }],
    [`image: nginx, volumes: [".:${HTML}/docs:ro"]`, {}],
    ['image: httpd, volumes: [".:/usr/local/apache2/htdocs"]', {}],
    ['image: "php:8-apache", volumes: [".:/var/www/html"]', {}],
    [`image: nginx, volumes: [".:/site", "${CONFIG}"]`, { "conf/a.conf": "server { root /site; }" }],
    [
      'image: caddy, volumes: [".:/srv", "./conf:/etc/caddy"]',
      { "conf/Caddyfile": ":80 {\n  root * /srv\n}" },
    ],
    [
      `image: nginx, volumes: [".:/srv/site", "${CONFIG}"]`,
      { "conf/a.conf": "location /site/ { root /srv; }" },
    ],
    [
      `image: nginx, volumes: [".:/site", "${CONFIG}"]`,
      { "conf/a.conf": "location /a { return 404; }\nroot /site;" },
    ],
    [`image: nginx, volumes: [".:/site", "${CONFIG}"]`, { "conf/a.conf": "location /a/ { alias /site/; }" }],
    [
      `image: nginx, volumes: [".:${HTML}", "${CONFIG}"]`,
      { "conf/a.conf": `location = /50x.html { root ${HTML}; }` },
    ],
    ['image: caddy, volumes: [".:/srv"], command: caddy file-server', {}],
    ['image: python, volumes: [".:/site"], command: python -m http.server -d /site 80', {}],
  ])("has no secrets with %s", (keys, files) => {
    const { uploaded } = sent(project(keys), { ...SITE, ...files });

    expect(uploaded.filter((path) => !path.startsWith("conf/"))).toEqual(["index.html"]);
  });

  it.each(["", ":ro"])(
    "has no .envrc, and no .env with a password that Compose does not read (%s)",
    (mode) => {
      const files = { "site/page": "hello", "site/.envrc": "export A=canary", "site/a/.env": ENV[".env"] };
      const { uploaded, archiveOf } = sent(
        `services: { web: { image: nginx, volumes: ["./site:${HTML}${mode}"] } }`,
        files,
      );

      expect(mode ? archiveOf("web").match(/hello|canary/g) : uploaded).toEqual([
        mode ? "hello" : "site/page",
      ]);
    },
  );

  it("leaves such a .env to the service that runs the code", () => {
    const volumes = `volumes: ["./site:${HTML}"]`;
    const yaml = `services: { web: { image: nginx, ${volumes} }, php: { image: "php:fpm", ${volumes} } }`;
    const { uploaded, filesOf } = sent(yaml, { "site/page": "1", "site/a/.env": ENV[".env"] });

    expect([uploaded, filesOf("php"), filesOf("web")]).toEqual([["site/page"], [`${HTML}/a/.env`], []]);
  });

  it("has none in staging, and the earlier copies go, also those that this computer lacks", () => {
    const options = { environment: "staging" };
    const files = { "index.html": "hello", ...ofStaging(SECRETS) };
    const { uploaded, withdrawn, warnings } = sent(
      project(`image: nginx, volumes: [".:${HTML}"]`),
      files,
      options,
    );

    expect(uploaded).toEqual(["index.html"]);
    expect(withdrawn).toEqual(
      expect.arrayContaining(
        [".env", ".env.staging", "keys/db", "compose.yaml"].map((one) => `folders/${one}`),
      ),
    );
    expect(warnings.join()).toContain("is served, so it lacks the secrets in .env.staging, prod.env.staging");
  });

  it("has none of included and overridden files, or of a service that does not run", () => {
    const { uploaded } = sent(
      `include: [part/compose.yaml]\nservices: { web: { image: nginx, env_file: old.env, volumes: [".:${HTML}"] } }`,
      {
        "compose.override.yaml": "services: { web: { env_file: !override [new.env] } }",
        "part/compose.yaml": "services: { db: { image: a, profiles: [off], env_file: db.env } }",
        ...Object.fromEntries(
          ["old.env", "new.env", "part/.env", "part/db.env", "page"].map((one) => [one, "A=1"]),
        ),
      },
    );

    expect(uploaded).toEqual(["page"]);
  });

  it.each([undefined, ComposeMount.FILES])("has none in the task's files, with the choice %s", (choice) => {
    const services = { web: { mounts: choice && { [HTML]: choice } } };
    const { archiveOf } = sent(
      project(`image: nginx, volumes: [".:${HTML}:ro"]`),
      { page: "hello", ...SECRETS },
      { services },
    );

    expect(archiveOf("web").match(/hello|canary|services:/g)).toEqual(["hello"]);
  });

  it("has none in the files of a MesosTask", () => {
    const after: Declare = (stack, cluster, folder) =>
      new MesosTask(stack, "Site", {
        cluster,
        taskName: "site",
        image: "nginx",
        files: { [HTML]: TaskFile.fromPath(folder) },
      });

    expect(
      sent(project("image: a"), SITE, { after })
        .archiveOf("site")
        .match(/hello|canary/g),
    ).toEqual(["hello"]);
  });

  it.each(['volumes: [".:/app"]', 'volumes: [".:/app:ro"]'])(
    "lets another service read its own copy with %s",
    (keys) => {
      const yaml = `services: { web: { image: nginx, volumes: [".:${HTML}"] }, api: { image: node, ${keys} } }`;
      const { uploaded, emptied, filesOf } = sent(yaml, { page: "1", ...ENV });

      expect([uploaded, emptied, filesOf("api"), filesOf("web")]).toEqual([
        ["page"],
        [".env"],
        ["/app/.env"],
        [],
      ]);
    },
  );

  it("does not get that copy by volumes_from", () => {
    const yaml = `services: { web: { image: nginx, volumes_from: [php] }, php: { image: "php:fpm", volumes: [".:${HTML}"] } }`;
    const { uploaded, filesOf } = sent(yaml, { page: "1", ...ENV });

    expect([uploaded, filesOf("php"), filesOf("web")]).toEqual([["page"], [`${HTML}/.env`], []]);
  });

  describe("and whose PHP code reads .env", () => {
    const APP = { "index.php": "Dotenv::createImmutable(__DIR__);", ...ENV };
    const apache = (more = "") =>
      `services: { web: { image: "php:8-apache", volumes: [".:/var/www/html"${more}] } }`;

    it("is refused, with a mount that works", () => {
      const mount = "./.env:/var/www/html/.env:ro";

      expect(() => sent(apache(), APP)).toThrow(new RegExp(`is served with the secrets in \\.env.*${mount}`));
      expect(sent(apache(`, "${mount}"`), APP).filesOf("web")).toEqual(["/var/www/html/.env"]);
    });

    it.each(['<Files ".env">\n  Require all denied\n</Files>', String.raw`RewriteRule ^\.env - [F,L]`])(
      "keeps the file with %j",
      (rule) => {
        expect(sent(apache(), { ...APP, ".htaccess": rule }).uploaded).toContain(".env");
      },
    );
  });
});

describe("Laravel", () => {
  const YAML = `
services:
  app: { image: "php:8-fpm", volumes: [".:/var/www/html"] }
  web: { image: nginx, volumes: [".:/var/www/html", "./nginx.conf:/etc/nginx/conf.d/default.conf"] }
  tool: { image: a, profiles: [off], env_file: prod.env }`;
  const FILES = {
    "composer.json": '{"require": {"laravel/framework": "*"}}',
    "public/index.php": "<?php",
    "nginx.conf": "root /var/www/html/public;\nlocation /.well-known/acme-challenge/ { root /var/www; }",
    ".env": "APP_KEY=canary",
    "prod.env": "A=canary",
    ".env.staging": "A=1",
    "prod.env.staging": "A=1",
  };
  const secrets = ({ uploaded }: ReturnType<typeof sent>) => uploaded.filter((path) => path.includes(".env"));

  it.each([
    ["production", [".env", "prod.env"]],
    ["staging", [".env.staging", "prod.env.staging"]],
  ])("gets only its own files in %s", (environment, files) => {
    const result = sent(YAML, FILES, { environment });

    expect([secrets(result), result.warnings.filter((text) => text.includes("secrets"))]).toEqual([
      files,
      [],
    ]);
  });

  const inOne = (keys: string, files: Files = {}) =>
    secrets(sent(`services: { app: { ${keys}, volumes: [".:/var/www/html"] } }`, { ...FILES, ...files }));

  it.each<[string, Files?]>([
    ['image: "example/laravel-apache:1"', {}],
    ['image: "php:8-apache", environment: { APACHE_DOCUMENT_ROOT: /var/www/html/public }', {}],
    ['image: "php:8-apache"', { ".htaccess": "RewriteRule ^(.*)$ public/$1 [L]" }],
  ])("keeps its .env in one container with %s and %j", (keys, files) => {
    expect(inOne(keys, files)).toContain(".env");
  });

  it("is refused if Apache would serve the whole project", () => {
    expect(() => inOne('image: "php:8-apache"')).toThrow(
      "is served with the secrets in .env, which its code reads",
    );
  });
});

describe("a variant of .env that nothing names", () => {
  const PRODUCTIONS = [".env.bak", ".env.local", ".env.prod", ".env.production.local", ".envrc"];
  const FILES = {
    ...Object.fromEntries(
      [...PRODUCTIONS, ".env.staging.local", ".env.test"].map((one) => [one, ENV[".env"]]),
    ),
    ".env.old": "PORT=80",
  };

  it.each([
    ["production", PRODUCTIONS],
    ["staging", [".env.staging.local"]],
  ])("is mounted in %s only if it has no passwords of another environment", (environment, own) => {
    const { uploaded } = sent('services: { web: { image: node, volumes: [".:/app"] } }', FILES, {
      environment,
    });

    expect(uploaded.sort()).toEqual([...own, ".env.old", ".env.test", "compose.yaml"].sort());
  });

  it("is replaced by staging's own in a mount by its name, which must exist", () => {
    const yaml = 'services: { web: { image: node, volumes: ["./.env.local:/app/.env.local:ro"] } }';
    const staging = (files: Files) => sent(yaml, { ...FILES, ...files }, { environment: "staging" });

    expect(() => staging({})).toThrow(/write those of staging into .*\.env\.local\.staging/);
    expect(staging({ ".env.local.staging": "A=own" }).archiveOf("web")).toContain("A=own");
  });

  it("does not bring production's passwords into staging's image", () => {
    const files = { ...FILES, Dockerfile: "FROM a\nCOPY . /app" };

    expect(() => sent("services: { web: { build: . } }", files, { environment: "staging" })).toThrow(
      /must not have production's .*\.env\.bak/,
    );
  });
});

describe("a build", () => {
  const built = (Dockerfile: string, files: Files = {}, options?: Options) =>
    sent(
      project("build: ."),
      { Dockerfile, ...SECRETS, ...ofStaging(SECRETS), "deploy-key": "canary", ...files },
      options,
    ).built;

  it.each([
    `FROM nginx\nCOPY . ${HTML}`,
    `FROM nginx\nCOPY * ${HTML}/`,
    `FROM nginx\nCOPY --exclude=*.md . ${HTML}`,
    "FROM php:8-apache\nCOPY . .",
    `FROM a AS files\nCOPY . /src\nFROM nginx\nCOPY --from=files /src ${HTML}`,
    `FROM a\nCOPY . /src\nFROM nginx\nCOPY --from=0 /src ${HTML}`,
    "FROM a\nCOPY . /site\nCMD cd /site && http-server -p 8080",
  ])("that serves its folder gets no secrets: %j", (Dockerfile) => {
    expect(built(Dockerfile)).toEqual(["Dockerfile"]);
  });

  it.each([
    "FROM node\nCOPY . /app",
    `FROM node AS build\nWORKDIR /app\nCOPY . .\nRUN npm run build\nFROM nginx\nCOPY --from=build /app/dist ${HTML}`,
  ])("that may read .env gets only that: %j", (Dockerfile) => {
    expect(built(Dockerfile)).toEqual([".env", "Dockerfile"]);
  });

  it.each(["command: python -m http.server", 'volumes: ["./site.conf:/etc/nginx/conf.d/default.conf:ro"]'])(
    "gets no secrets if its service serves the folder by %s",
    (keys) => {
      const files = { Dockerfile: "FROM a\nWORKDIR /site\nCOPY . .", "site.conf": "root /site;", ...SECRETS };

      expect(sent(project(`build: ., ${keys}`), files).built).toEqual(["Dockerfile", "site.conf"]);
    },
  );

  it.each([
    "CMD http-server -p 8080 -c-1 dist",
    "CMD cd dist && python3 -m http.server",
    "CMD npm i -g http-server && http-server dist",
    "COPY static.conf /etc/nginx/conf.d/",
    "ENV A=1 \\\n  ROOT=/app",
    "CMD rails db:migrate",
  ])("keeps .env, and gets no other secret, with %j", (line) => {
    const files = { "static.conf": "server {\n  location /static/ {\n    root /app;\n  }\n}" };

    expect(built(`FROM a\nWORKDIR /app\nCOPY . .\nRUN npm run build\n${line}`, files)).toEqual([
      ".env",
      "Dockerfile",
      "static.conf",
    ]);
  });

  it.each([
    [`FROM nginx\nCOPY . ${HTML}\nRUN npm run build`, "export A=canary", "production", []],
    ["FROM a\nCOPY . /app", "use nix\nexport DB_PASSWORD=canary", "production", []],
    ["FROM a\nCOPY . /app", "export DB_PASSWORD=canary", "staging", []],
    ["FROM a\nCOPY . /app", "dotenv\nexport PORT=80", "staging", [".envrc"]],
  ])("of %j with the .envrc %j gets in %s %j", (Dockerfile, text, environment, kept) => {
    const { built } = sent(
      "services: { web: { build: . } }",
      { Dockerfile, ".envrc": text },
      { environment },
    );

    expect(built).toEqual([...kept, "Dockerfile"]);
  });

  it("gets a file that its Dockerfile or .dockerignore names", () => {
    expect(built("FROM a\nCOPY prod.env /app/", { ".dockerignore": ".env\n!keys/db" })).toEqual([
      "Dockerfile",
      "keys/db",
      "prod.env",
    ]);
  });

  it.each([`FROM nginx\nCOPY prod.env ${HTML}/`, `FROM nginx\nCOPY . ${HTML}\nRUN npm run build`])(
    "is refused if it needs a file and serves it: %j",
    (Dockerfile) => {
      expect(() => built(Dockerfile)).toThrow(/^(?!.*canary).*must not serve the secrets in/s);
    },
  );

  describe("of a MesosTask", () => {
    const site: Declare = (stack, cluster, folder) =>
      new MesosTask(stack, "Site", { cluster, taskName: "site", image: TaskImage.fromFolder(folder) });
    const files = { Dockerfile: `FROM nginx\nCOPY . ${HTML}`, "prod.env": "A=canary", "keys/db": "canary" };

    it("gets none of an application's secrets", () => {
      expect(sent(project("image: a"), files, { after: site }).built).toEqual(["Dockerfile"]);
    });

    it("is refused if it has them, because the application comes later", () => {
      expect(() => sent(project("image: a"), files, { before: site })).toThrow(
        "from which a later construct reads secrets",
      );
    });
  });
});

describe("a shell that has exported another environment's file", () => {
  const FILES = {
    ".env": "URL=canary-1",
    ".env.staging": "URL=canary-2",
    ".env.pr": "URL=canary-3",
    Dockerfile: "FROM a",
    ".dockerignore": ".env",
  };
  const web = (keys: string) => `services: { web: { ${keys} } }\nsecrets: { a: { environment: URL } }`;
  const USED = web('image: a, environment: { A: "${URL}" }');
  const deploy =
    (environment: string, shell: Options["shell"], yaml = USED, files: Files = FILES) =>
    () =>
      declare(yaml, files, { environment, shell });

  it.each([
    ["staging", "canary-1", ".env, which is production's"],
    ["pr-7", "canary-1", ".env, which is production's"],
    ["pr-7", "canary-2", ".env.staging, which is staging's"],
    ["production", "canary-2", ".env.staging, which is staging's"],
  ])("cannot deploy %s with %s", (environment, URL, origin) => {
    expect(deploy(environment, { URL })).toThrow(
      new RegExp(`^(?!.*canary).*the value of URL from ${origin}.*unset URL`, "s"),
    );
  });

  it.each<[string, Files]>([
    ["image: a, environment: [URL]", {}],
    ["build: { context: ., args: [URL] }", {}],
    ["image: a, secrets: [a]", {}],
    ['image: a, command: "serve $URL"', {}],
    ["image: a, env_file: web.env", { "web.env.staging": "A=${URL}/path" }],
  ])("is found in %s", (keys, files) => {
    const yaml = keys.includes("secrets") ? web(keys) : `services: { web: { ${keys} } }`;

    expect(deploy("staging", { URL: "canary-1" }, yaml, { ...FILES, ...files })).toThrow(
      "the value of URL from .env",
    );
  });

  it("is found if the file composes the value, or only production has the password", () => {
    const composed = { ".env": "HOST=one\nURL=db-${HOST}", ".env.staging": "URL=two" };
    const url = "postgres://db.example.com/app";

    expect(deploy("staging", { HOST: "one", URL: "db-one" }, USED, composed)).toThrow("the value of URL");
    expect(deploy("staging", { URL: url }, USED, { ".env": `URL=${url}`, ".env.staging": "" })).toThrow(
      "set it in .env.staging",
    );
  });

  it.each([
    "export URL=canary-1",
    "use nix\nif true; then\n  export A=1 URL='canary-1'; fi # it's production",
    'N=1\nexport URL="canary-${N}"',
    "export URL=${URL:-canary-1}",
  ])("is found in the .envrc %j", (text) => {
    const files = { ".envrc": text, ".env.staging": "URL=canary-2" };

    expect(deploy("staging", { URL: "canary-1" }, USED, files)).toThrow(
      /^(?!.*canary).*the value of URL from \.envrc, which is production's/s,
    );
    expect(deploy("production", { URL: "canary-1" }, USED, files)).not.toThrow();
    expect(deploy("staging", { URL: "from-ci" }, USED, files)).not.toThrow();
  });

  it("is found in an .envrc further up, but not above the repository", () => {
    const above = (git: string) => () => {
      const files = { "a/b/.env.staging": "URL=own", ".envrc": "export URL=other", [`${git}/HEAD`]: "" };
      const before: Declare = (stack, cluster, folder) =>
        new ComposeApplication(stack, "Inner", { cluster, files: [join(folder, "a/b")] });
      const options = { environment: "staging", shell: { URL: "other" }, before };
      declare("services: { db: { image: a } }", { ...files, "a/b/compose.yaml": USED }, options);
    };

    expect(above(".git")).toThrow("the value of URL from .envrc");
    expect(above("a/.git")).not.toThrow();
  });

  it("is found although .envrc has staging's value too", () => {
    const files = { ...FILES, ".envrc": "export URL=canary-2" };

    expect(deploy("production", { URL: "canary-2" }, USED, files)).toThrow("from .env.staging");
  });

  it("is found in the secret of a build", () => {
    const before: Declare = (stack, cluster, folder) => {
      const buildSecrets = { a: BuildSecret.fromEnvironmentVariable("URL") };
      new MesosTask(stack, "Site", {
        cluster,
        taskName: "site",
        image: TaskImage.fromFolder(folder, { buildSecrets }),
      });
    };
    const options = { environment: "staging", shell: { URL: "canary-1" }, before };

    expect(() => declare("services: { web: { image: a } }", FILES, options)).toThrow(
      /'image.buildSecrets.a'.*the value of URL from \.env/,
    );
  });

  it.each<[string, string, string, Files, string?]>([
    ["its own file is exported", "staging", "canary-2", FILES],
    ["a value of no file overrides its own", "staging", "new", FILES],
    ["an .envrc has a harmless value", "staging", "1", { ".envrc": "dotenv\nuse nix\nexport URL=1" }],
    ["an .envrc has its own value", "staging", "canary-2", { ...FILES, ".envrc": "export URL=canary-2" }],
    ["CI has its secrets only in variables", "staging", "canary-2", {}],
    [
      "both files have the value",
      "staging",
      "canary-1",
      { ".env": "URL=canary-1", ".env.staging": "URL=canary-1" },
    ],
    [
      "production's CI shares a value with staging's file",
      "production",
      "a://b",
      { ".env.staging": "URL=a://b" },
    ],
    [
      "the application does not use the variable",
      "staging",
      "canary-1",
      FILES,
      "services: { web: { image: a } }",
    ],
    [
      "it only chooses an image",
      "production",
      "canary-2",
      FILES,
      'services: { web: { image: "app:${URL}" } }',
    ],
  ])("deploys if %s", (...[, environment, URL, files, yaml]) => {
    expect(deploy(environment, { URL }, yaml, files)).not.toThrow();
  });
});
