import { SOCK_SHOP_SERVICES } from "../../../lib/sock-shop/services";
import { SECOND_RELEASE } from "../../../development/package/extract-commit";
import { describeStory, lab } from "../harness";
import { earlierHosts } from "./earlier-hosts";

/** The edge router holds a port on each agent, and needs nearly all other services. */
const SHOP = { services: SOCK_SHOP_SERVICES.map(({ name }) => name), copies: 1 };

describeStory({
  name: `hosts-of-${SECOND_RELEASE}`,
  title: `hosts that ${SECOND_RELEASE} has set up with Docker change in place`,
  machines: lab(),
  start: (place) => earlierHosts(SECOND_RELEASE, place, SHOP),
});
