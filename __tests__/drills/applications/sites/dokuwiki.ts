import { requireText } from "../../require-text";
import type { Application } from "../application";
import type { Browser } from "../browser";

const PASSWORD = "canary-of-dokuwiki";

/** DokuWiki with nginx and PHP-FPM. An entry is a page. Its users are in a file that is mounted alone. */
export const DOKUWIKI: Application = {
  name: "wiki",
  url: "https://wiki.test",
  images: { "docker.io/example/dokuwiki:2022-fpm": "dokuwiki", "docker.io/library/nginx:1.22": "nginx" },
  servers: ["nginx", "php"],
  options: { nginx: { routes: [{ host: "wiki.test", port: 80 }] } },
  store,
  read: (browser) => browser.follow("/doku.php?do=index", /\/doku\.php\?id=page\d+/g),
  // nginx does not mount the file, but has `depends_on.restart`
  release: { file: "local.php", read: (browser) => browser.get("/doku.php"), restarts: ["nginx", "php"] },
  conflict: { file: "users.auth.php", write: register, check: logIn },
  mistake: { service: "nginx", file: "nginx.conf", from: "fastcgi_pass", to: "fastcgi_past" },
};

async function store(browser: Browser, entry: string): Promise<void> {
  const id = entry.replace("entry", "page");
  const sectok = await browser.field(`/doku.php?id=${id}&do=edit`, "sectok");
  await browser.submit("/doku.php", { id, sectok, do: "save", wikitext: entry });
}

async function register(browser: Browser): Promise<void> {
  await browser.submit("/doku.php", {
    do: "register",
    save: "1",
    login: "anna",
    fullname: "Anna",
    email: "anna@example.com",
    pass: PASSWORD,
    passchk: PASSWORD,
  });
}

async function logIn(browser: Browser): Promise<void> {
  await browser.submit("/doku.php", { do: "login", u: "anna", p: PASSWORD });
  requireText("the start page", await browser.get("/doku.php"), /Logged in as/);
}
