import "../../../lib/app/plain-packages";
import { App } from "cdktf";
import { addHostCluster, type HostAddresses } from "../hosts/host-stack";

const app = new App();
addHostCluster(app, app.node.getContext("labHosts") as HostAddresses, { clusterName: "saved" });
app.synth();
