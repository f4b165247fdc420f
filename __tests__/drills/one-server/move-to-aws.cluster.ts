// The manual's move from an own server to AWS must keep every row of PostgreSQL, and so must its way back.
import { hubName, NOTES } from "../compose/images";
import { describeCluster, lab } from "../harness";
import { APP_IMAGES, taskNameOf } from "../images/app-images";
import { buildImages, type BuiltImage } from "../images/image-layout";
import { copyBack, deployOld, destroyBoth, giveUp, moveToAws, prepareMove, tryMove } from "./move-to-aws";

const POSTGRES = APP_IMAGES.find((image) => taskNameOf(image) === "postgres") as BuiltImage;

describeCluster(
  {
    name: "move-to-aws",
    masters: 1,
    agents: 1,
    machines: lab({
      onlyContainers: true,
      mesosDisk: true,
      prepare: async ({ source, print }) => ({
        images: await buildImages([NOTES, { ...POSTGRES, image: "postgres:15" }], source, print, hubName),
      }),
    }),
    prefersRealPrograms: true,
    start: prepareMove,
    deploy: { title: "a project from `new` runs PostgreSQL and a job on an own server", play: deployOld },
    destroy: { title: "both projects are destroyed", play: destroyBoth },
  },
  (drill) => {
    const lasting = true;
    drill("move-trial", "mistakes are refused, and the trial copies the data but starts nothing", tryMove, {
      lasting,
    });
    drill("move-given-up", "the old server stops, and starts again with its schedule", giveUp, {
      after: ["move-trial"],
    });
    drill("move-to-aws", "every acknowledged row arrives on the disk on AWS", moveToAws, {
      after: ["move-trial"],
      lasting,
    });
    drill("move-back", "the old server gets the rows that were written on AWS", copyBack, {
      after: ["move-to-aws"],
      lasting,
    });
  },
);
