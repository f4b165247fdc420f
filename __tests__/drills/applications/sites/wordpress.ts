import { ComposeMount } from "../../../../lib/compose/planning/compose-service-options";
import { requireText } from "../../require-text";
import type { Application } from "../application";
import type { Browser } from "../browser";

const PASSWORD = "canary-of-the-author";
const THEME = "wp-content/themes/journal";

/** WordPress with MariaDB behind Traefik. An entry is a post that links to an uploaded file. */
export const WORDPRESS: Application = {
  name: "blog",
  url: "https://blog.example.com",
  images: { "docker.io/library/wordpress:6.1": "wordpress", "docker.io/library/mariadb:10.11": "mariadb" },
  servers: ["db", "wordpress"],
  options: {
    // the consent to a large dump
    db: { mounts: { "/docker-entrypoint-initdb.d": ComposeMount.UPLOAD } },
  },
  setUp,
  store,
  read: (browser) => browser.follow("/", /\/wp-content\/uploads\/[\w/]+\.txt/g),
  release: { file: `${THEME}/functions.php`, read: (browser) => browser.get("/"), restarts: ["wordpress"] },
  conflict: {
    file: `${THEME}/style.css`,
    write: editTheme,
    check: async (browser) =>
      requireText("the style", await browser.get(`/${THEME}/style.css`), /from-the-editor/),
  },
  mistake: { service: "wordpress", file: `${THEME}/functions.php`, from: "add_action", to: "add_atcion" },
};

async function setUp(browser: Browser): Promise<void> {
  const { body } = await browser.submit("/wp-admin/install.php?step=2", {
    weblog_title: "Journal",
    user_name: "anna",
    admin_email: "anna@example.com",
    blog_public: "0",
    admin_password: PASSWORD,
    admin_password2: PASSWORD,
  });
  requireText("the installation", body, /Success!/);
  await browser.submit("/wp-login.php", { log: "anna", pwd: PASSWORD });
  // `read` sees only the front page, which has 10 posts by default
  await browser.submit(`${await apiOf(browser)}/settings`, { posts_per_page: "100" });
}

async function apiOf(browser: Browser): Promise<string> {
  const nonce = await browser.get("/wp-admin/admin-ajax.php?action=rest-nonce");
  return `/?_wpnonce=${nonce}&rest_route=/wp/v2`;
}

async function store(browser: Browser, entry: string): Promise<void> {
  const api = await apiOf(browser);
  const { body } = await browser.submit(
    `${api}/media`,
    {},
    { field: "file", name: `${entry}.txt`, content: entry },
  );
  const { source_url: url } = JSON.parse(body) as { source_url: string };
  await browser.submit(`${api}/posts`, {
    title: entry,
    content: `<a href="${url}">file</a>`,
    status: "publish",
  });
}

async function editTheme(browser: Browser): Promise<void> {
  const { body } = await browser.submit("/wp-admin/admin-ajax.php", {
    action: "edit-theme-plugin-file",
    theme: "journal",
    file: "style.css",
    nonce: await browser.field("/wp-admin/theme-editor.php?theme=journal&file=style.css", "nonce"),
    newcontent: "/*\nTheme Name: Journal\nDescription: from-the-editor\n*/\n",
  });
  requireText("the answer of the theme editor", body, /"success":true/);
}
