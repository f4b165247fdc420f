import { createServer } from "node:http";
import { assetAnswer, WEBUI_DIR } from "../../../tools/simulation/mesos/http/assets";

// Serves /assets as the simulated Mesos does, in a process whose time can be measured: asset-server.ts WEB_UI_FOLDER PORT
createServer(({ url = "" }, response) => {
  const { status, body } = assetAnswer(url, (file) => file.replace(WEBUI_DIR, process.argv[2] ?? ""));
  response.writeHead(status).end(body);
}).listen(Number(process.argv[3]), "127.0.0.1");
