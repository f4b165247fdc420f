import type { Application } from "../application";

/** pypiserver. An entry is a package, in a mounted folder that the project does not have. */
export const PYPISERVER: Application = {
  name: "pypi",
  url: "https://pypi.test",
  images: { "docker.io/example/pypiserver:2.4": "pypiserver" },
  servers: ["server"],
  options: { server: { routes: [{ host: "pypi.test", port: 8080 }] } },
  store: (browser, entry) =>
    browser.submit(
      "/",
      { ":action": "file_upload" },
      { field: "content", name: `${entry}-1.0.zip`, content: entry },
    ),
  read: (browser) => browser.follow("/packages/", /\/packages\/\w+-1\.0\.zip/g),
  release: { file: "welcome.txt", read: (browser) => browser.get("/"), restarts: ["server"] },
  mistake: { service: "server", file: "compose.yaml", from: "--disable-fallback", to: "--no-fallback" },
};
