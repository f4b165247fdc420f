import tseslint from "typescript-eslint";
import noImportCycle from "./development/lint/no-import-cycle.js";

/** Files jsii compiles in place, and what tools leave behind, are not source. */
const generated = [
  "**/node_modules/",
  "**/cdktf.out/",
  "dist/",
  "lib/**/*.js",
  "lib/**/*.d.ts",
  ".lab/",
  "__tests__/compose/cases/",
  "__tests__/fixtures/releases/*/*/project/",
  ".rehearsal/",
];

/** Importing a provider's root loads every resource of AWS: half a gigabyte and several seconds. */
const deepProviderImports = {
  patterns: [
    {
      regex: "^@cdktf/provider-[a-z0-9-]+(?:/lib)?$",
      message: "import one resource: @cdktf/provider-aws/lib/vpc, never the provider's root",
    },
  ],
};

/**
 * Folders of the library and of the tools. Code in a folder may import from those before it, never from those after it, so no folders
 * import each other. "." stands for the files beside the folders. Types may be imported from them everywhere: nothing of that is left
 * when a program runs.
 */
const LAYERS = {
  lib: [
    "contracts",
    "private",
    "network",
    "machine",
    "ssh",
    "task",
    "access",
    "deployment",
    "workloads",
    "cluster",
    "guard",
    "monitoring",
    "compose",
    "sock-shop",
    "app",
  ],
  "lib/task": ["inputs", "volumes", "placement", "properties", "definition", "images", "."],
  "lib/workloads": ["image-volumes", "roles", "jobs", "."],
  "lib/access": ["firewall", "routes", "exposure"],
  "lib/cluster": ["live-cluster-rules", "common", "imported", "aws", "hosts", "balancers", "environments"],
  "lib/compose": ["reading", "planning", "live-rules", "."],
  "lib/app": ["settings", "variables", "state", "live-cluster-rules", "."],
  client: ["system", "terminal", "ssh-keys", "stacks", "terraform", "cluster"],
  cli: [
    "inspect",
    "machine-image",
    "deploy",
    "sock-shop",
    "guide",
    "command-line",
    "new-project",
    "commands",
  ],
  simulation: ["images", "mesos", "aws", "terraform", "project", "rehearsal", "lab"],
  "simulation/aws": ["provider", "moto", "account"],
  "cli/inspect": ["plan-guard", "clusters", "reach", "draw"],
  development: [
    "results",
    "macos",
    "package",
    "prices",
    "real-provider",
    "drills",
    "kernel-agent",
    "docker",
    "bench",
    "pictures",
  ],
};

/** Folders that use all of these layers, so no layer may import them. */
const USERS = {
  lib: ["machines", "client", "simulation", "cli", "development"],
  client: ["simulation", "cli", "development"],
  simulation: ["cli", "development"],
  cli: ["development"],
  development: [],
};

/** Pattern of a path into those folders, whether for `import`, `require` or reading a file. A selector cannot contain a slash. */
const TOOLS_PATH = String.raw`/(^|\.\.\x2f)(cdktf-mesos-)?(tools|cli|client|simulation|development)(\x2f|$)/`;

/** For each folder, a rule that refuses imports from the folders after it. */
const layers = (root) =>
  LAYERS[root].map((folder, index) => {
    const later = LAYERS[root].slice(index + 1);
    const parent = LAYERS[root.split("/")[0]];
    const above = root.includes("/") ? parent.slice(parent.indexOf(root.split("/")[1]) + 1) : [];
    const [top, middle, last] = root.split("/");
    const siblings = last === undefined ? [] : LAYERS[`${top}/${middle}`];
    const besideRoot = siblings.slice(siblings.indexOf(last) + 1);
    const beside = later.filter((name) => name !== ".");
    const outside = [...above, ...USERS[root.split("/")[0]]];
    const names = folder === "." ? outside : [...beside, ...outside];
    const message = `${root}/${folder} must not import from a higher layer; eslint.config.mjs has their order`;
    const patterns = [
      ...deepProviderImports.patterns,
      ...(names.length > 0 ? [{ regex: `^(?:\\.\\./)+(?:${names.join("|")})(?:/|$)`, message }] : []),
      ...(besideRoot.length > 0
        ? [{ regex: `^(?:\\.\\./)+(?:${besideRoot.join("|")})/`, allowTypeImports: true, message }]
        : []),
      ...(folder === "." && beside.length > 0
        ? [{ regex: `^\\./(?:${beside.join("|")})(?:/|$)`, message }]
        : []),
      ...(later.includes(".") ? [{ regex: "^\\.\\./[^/]+$", allowTypeImports: true, message }] : []),
    ];
    return {
      files: [folder === "." ? `${root}/*.ts` : `${root}/${folder}/**/*.ts`],
      rules: { "@typescript-eslint/no-restricted-imports": ["error", { patterns }] },
    };
  });

/** The launcher runs in simulated time in tests, so only `system`, and the files that wire that in, may reach the real machine. */
const throughHost = "use the Host that is passed in; only a folder named system reaches the machine";

/** Folders of `machines`, each with the paths that it must not import from.  */
const MACHINE_BORDERS = {
  agent: { regex: "/launcher/", message: "put what both programs need into machines/runtime" },
  launcher: { regex: "/agent/", message: "put what both programs need into machines/runtime" },
  runtime: { regex: "/(?:agent|launcher)/", message: "machines/runtime must not import from a program" },
};

/** Files that wire the real machine in. */
const WIRING = [
  "**/system/**",
  "**/main.ts",
  "machines/agent/*/index.ts",
  "machines/launcher/{commands/index,api/handlers}.ts",
];

const launcherImports = (...patterns) => ({
  "@typescript-eslint/no-restricted-imports": [
    "error",
    {
      patterns: [
        {
          regex: "^(?:\\.\\./)+(?:lib/(?!contracts/)|client/|cli/|simulation/|development/)",
          message: "the launcher shares only lib/contracts with the library",
        },
        ...patterns,
      ],
    },
  ],
});

const machineImports = [
  { regex: "^(?!\\.|node:(?:crypto|path|zlib)$)", message: throughHost },
  { regex: "/system/", allowTypeImports: true, message: throughHost },
];

const launcher = [
  ...Object.entries(MACHINE_BORDERS).flatMap(([folder, border]) => [
    { files: [`machines/${folder}/**/*.ts`], rules: launcherImports(border) },
    {
      files: [`machines/${folder}/**/*.ts`],
      ignores: WIRING,
      rules: launcherImports(border, ...machineImports),
    },
  ]),
  {
    files: ["machines/**/*.ts"],
    ignores: WIRING,
    rules: {
      "no-restricted-globals": [
        "error",
        ...["console", "performance", "process", "require", "setImmediate", "setInterval", "setTimeout"].map(
          (name) => ({ name, message: throughHost }),
        ),
      ],
      "no-restricted-properties": [
        "error",
        { object: "Date", property: "now", message: throughHost },
        { object: "Math", property: "random", message: throughHost },
      ],
      "no-restricted-syntax": [
        "error",
        { selector: "NewExpression[callee.name='Date'][arguments.length=0]", message: throughHost },
      ],
    },
  },
  {
    files: ["machines/launcher/model/*.ts"],
    rules: launcherImports(MACHINE_BORDERS.launcher, ...machineImports, {
      regex: "^\\.\\./(?!\\.\\./)",
      allowTypeImports: true,
      message: "launcher/model is the lowest folder of the launcher",
    }),
  },
];

/** Refuses a spread of an object literal. It is a rule of its own, because each `no-restricted-syntax` replaces the one before it. */
const noLiteralSpread = {
  create: (context) => ({
    "ObjectExpression > SpreadElement > ObjectExpression": (node) =>
      context.report({ node, message: "write these properties directly into the outer object" }),
  }),
};

/** Refuses `existsSync`, which takes a file that cannot be reached for a missing one. */
const noExistsSync = {
  create: (context) => ({
    "Identifier[name='existsSync']": (node) =>
      context.report({ node, message: "use exists from lib/contracts/existence.ts" }),
  }),
};

/** Refuses any path into `cli/migration` but that of its index, also in `require`. */
const oneMigrationEntry = {
  create: (context) => ({
    [String.raw`Literal[value=/^\.\.?\x2f(.*\x2f)?migration\x2f/]`]: (node) =>
      context.report({
        node,
        message: "the migration has one entry; export this from cli/migration/index.ts",
      }),
  }),
};

export default tseslint.config(
  { ignores: generated },
  ...tseslint.configs.strict,
  {
    plugins: {
      local: {
        rules: {
          "no-exists-sync": noExistsSync,
          "no-import-cycle": noImportCycle,
          "no-literal-spread": noLiteralSpread,
          "one-migration-entry": oneMigrationEntry,
        },
      },
    },
    rules: {
      "local/no-literal-spread": "error",
      "max-lines-per-function": ["error", { max: 60, skipBlankLines: true, skipComments: true }],
      "@typescript-eslint/no-restricted-imports": ["error", deepProviderImports],
    },
  },
  ...Object.keys(LAYERS).flatMap(layers),
  ...launcher,
  {
    files: ["{lib,machines,client,cli,simulation,development,__tests__/drills}/**/*.{ts,js,mjs}"],
    rules: { "local/no-import-cycle": "error" },
  },
  { files: ["{lib,client,cli}/**/*.ts"], rules: { "local/no-exists-sync": "error" } },
  { files: ["{cli,development}/**/*.ts"], rules: { "local/one-migration-entry": "error" } },
  {
    files: ["lib/**/*.{ts,mjs}"],
    rules: {
      "no-restricted-syntax": [
        "error",
        {
          selector: `Literal[value=${TOOLS_PATH}], TemplateElement[value.raw=${TOOLS_PATH}]`,
          message: "the library is also published alone, so it must not name files of the commands",
        },
      ],
    },
  },
  {
    files: ["lib/**/*.ts"],
    rules: {
      "max-lines-per-function": ["error", { max: 45, skipBlankLines: true, skipComments: true }],
      "no-console": "error",
      // `addProperties` needs an interface with the name of its class.
      "@typescript-eslint/no-unsafe-declaration-merging": "off",
      "no-restricted-properties": [
        "error",
        {
          object: "process",
          property: "env",
          message: "the library has no ambient inputs; main.ts reads the environment",
        },
      ],
    },
  },
  ...Object.entries({ "*.ts": "\\./", "*/*.ts": "\\.\\.?/\\w" }).map(([files, own]) => ({
    files: [`lib/contracts/${files}`],
    rules: launcherImports({
      regex: `^(?!${own}|node:(?:child_process|crypto|fs|os|path)$)`,
      message: "commands and machines load lib/contracts without the rest of the library",
    }),
  })),
  {
    files: ["{cli,client,simulation}/**/*.ts"],
    rules: {
      "no-restricted-syntax": [
        "error",
        {
          selector: String.raw`ImportDeclaration[importKind="value"][source.value=/^(\.\.\x2f)+(machines\x2f(launcher|agent|runtime)|lib(?!\x2fcontracts\x2f))(\x2f|$)/]`,
          message:
            "put shared values into lib/contracts: the library loads cdktf, and launcher and agent are published only as bundles",
        },
      ],
    },
  },
  {
    files: ["{cli,client}/**/*.ts"],
    // Commands load some files late, so that they start faster.
    rules: { "@typescript-eslint/no-require-imports": "off" },
  },
  {
    files: ["cli/new-project/*.ts"],
    // `new` and `compose` ask the library itself.
    rules: { "no-restricted-syntax": "off" },
  },
  {
    files: ["__tests__/**/*.ts"],
    rules: {
      "max-lines-per-function": "off",
      "no-restricted-syntax": [
        "error",
        {
          selector:
            ":not(AwaitExpression, ReturnStatement, ArrowFunctionExpression) > CallExpression[callee.object.name='fc'][callee.property.name=/^(assert|sample)$/]",
          message: "await or return this promise, or the test ends without its result",
        },
      ],
    },
  },
  {
    files: ["*.js", "{machines,tools,cli,client,simulation,development,__tests__}/**/*.js"],
    languageOptions: { sourceType: "commonjs" },
    rules: { "@typescript-eslint/no-require-imports": "off" },
  },
);
