import { SECOND_RELEASE } from "../../../development/package/extract-commit";
import { describeStory, lab } from "../harness";
import { earlierCloud } from "./earlier-cloud";

describeStory({
  name: `aws-of-${SECOND_RELEASE}`,
  title: `the machines of a cluster of ${SECOND_RELEASE} are replaced one by one, and no request fails`,
  machines: lab(),
  start: (place, { print }) => earlierCloud(SECOND_RELEASE, place, print),
});
