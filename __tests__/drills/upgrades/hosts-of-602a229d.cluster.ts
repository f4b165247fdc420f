import { describeStory, lab } from "../harness";
import { earlierHosts } from "./earlier-hosts";

/** The last commit whose nodes run Weave in Docker. */
const LAST_WITH_DOCKER = "602a229d";

/** A replica on each agent, and a database with a volume. */
const SHOP = { services: ["carts", "carts-db"], copies: 2 };

describeStory({
  name: `hosts-of-${LAST_WITH_DOCKER}`,
  title: `hosts that ${LAST_WITH_DOCKER} has set up with Docker change in place`,
  machines: lab(),
  start: (place) => earlierHosts(LAST_WITH_DOCKER, place, SHOP),
});
