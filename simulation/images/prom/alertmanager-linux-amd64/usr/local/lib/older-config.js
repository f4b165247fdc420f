/** Rewrites a configuration of Alertmanager 0.28 in JSON for version 0.25, which reads only some URLs from files, and knows no Teams. */
const fs = require("node:fs");

const [file] = process.argv.slice(2);

const config = JSON.parse(fs.readFileSync(file, "utf8"));
for (const receiver of config.receivers) {
  delete receiver.msteamsv2_configs;
  for (const channel of [...(receiver.webhook_configs ?? []), ...(receiver.discord_configs ?? [])]) {
    for (const key of ["url", "webhook_url"].filter((name) => `${name}_file` in channel)) {
      channel[key] = fs.readFileSync(channel[`${key}_file`], "utf8");
      channel[`${key}_file`] = undefined;
    }
  }
}
fs.writeFileSync(file, JSON.stringify(config));
