import { createServer } from "node:http";
import { jsonResponse, sendResponse } from "../../../simulation/mesos/http/response";
import { assetResponse, isAsset, WEBUI_DIR } from "../../../simulation/mesos/http/assets";
import type { JsonObject } from "../../../simulation/mesos/http/json";
import { MASTER_PORT } from "../../../simulation/mesos/http/mesos-release";
import { largeState } from "../large-cluster";
import { MASTER } from "../launcher/bench-mesos";

// Serves `/assets`, and the large cluster's `/state`, in the place of a real master: plain-master.ts WEB_UI_FOLDER
const state = JSON.parse(largeState()) as JsonObject;
const locate = (file: string): string => file.replace(WEBUI_DIR, process.argv[2] ?? "");

createServer(({ url = "" }, response) =>
  sendResponse(response, isAsset(url) ? assetResponse(url, locate) : jsonResponse(state)),
).listen(MASTER_PORT, MASTER);
