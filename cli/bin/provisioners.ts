/** The program that Terraform runs for each provisioner. `machines/bundle.js` builds it into one file in the stack's folder. */
import { provideOldFormats } from "../../client/cluster/old-formats";
import { main } from "../../client/cluster/provisioners/main";
import { OLD_FORMATS } from "../migration";

provideOldFormats(() => OLD_FORMATS);
main();
