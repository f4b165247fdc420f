import { App } from "cdktf";
import { PaymentsStack } from "./stack";

const app = new App();
new PaymentsStack(app, "existing-vpc");
app.synth();
