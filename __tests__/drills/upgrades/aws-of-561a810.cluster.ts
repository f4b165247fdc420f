import { FIRST_RELEASE } from "../../../development/package/extract-commit";
import { describeStory, lab } from "../harness";
import { earlierCloud } from "./earlier-cloud";

describeStory({
  name: `aws-of-${FIRST_RELEASE}`,
  title: `the machines of a cluster of ${FIRST_RELEASE} are replaced one by one, and no request fails`,
  machines: lab(),
  start: (place, { print }) => earlierCloud(FIRST_RELEASE, place, print),
});
