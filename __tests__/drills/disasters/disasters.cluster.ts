// One server with PostgreSQL, backed up to S3. Its owner loses the laptop, the server, and both.
import { installPackages } from "../../../simulation/lab/host";
import { isOnPath } from "../../../client/terminal/find-program";
import { hubName, NOTES } from "../compose/images";
import { describeCluster, lab } from "../harness";
import { session } from "../harness/session";
import { buildImages } from "../images/image-layout";
import { DESTROY } from "../rented/shell";
import { POSTGRES } from "../volumes/declared";
import { provideSeaweedFs } from "./bucket";
import { FROM_DOCKER } from "./from-docker";
import { FULL_DISK } from "./full-disk";
import { type } from "./laptop";
import { outnumberBackups, restoreAndUndo, sendHeartbeat } from "./later-backups";
import { deployAtOnce, deployPlainly, loseLaptop } from "./lost-laptop";
import { loseBoth, moveServer, reinstallServer } from "./lost-server";
import { deployRelease, migrate } from "./migration";
import { RELEASE, requireNotes, startSite } from "./site";

const UPGRADED = { after: ["disaster-upgrade"] };

describeCluster(
  {
    name: "disasters",
    masters: 1,
    agents: 1,
    machines: lab({
      mesosDisk: true,
      prepare: async ({ source, print }) => {
        installPackages(isOnPath("restic") ? [] : ["restic"], print);
        await provideSeaweedFs();
        // The earlier release cannot mount volumes on Debian 13.
        return { system: "debian-12", images: await buildImages([NOTES, POSTGRES], source, print, hubName) };
      },
    }),
    start: startSite,
    deploy: { title: `${RELEASE} deploys the application, and backs it up`, play: deployRelease },
    check: requireNotes,
    // A kept cluster stays after a failed recovery, so that you can play that again.
    recover: async (site) => session.request?.keep || requireNotes(site),
    destroy: { title: "the last laptop destroys it", play: ({ laptop }) => type(laptop, DESTROY) },
    stop: ({ heartbeats }) => heartbeats.close(),
  },
  (drill) => {
    drill("disaster-upgrade", "the migration keeps the data and the backups", migrate, { lasting: true });
    drill("disaster-laptop", "the laptop is lost, and no task restarts", loseLaptop, UPGRADED);
    drill("disaster-two-clones", "of two deploys at once, one is refused", deployAtOnce, UPGRADED);
    drill("disaster-plain-deploy", "cdktf deploy makes other clones wait", deployPlainly, UPGRADED);
    drill.each([FULL_DISK, FROM_DOCKER].map((one) => ({ ...one, ...UPGRADED })));
    drill("disaster-reinstall", "the server is reinstalled", reinstallServer, UPGRADED);
    drill("disaster-old-backups", `keep spares the backup of ${RELEASE}`, outnumberBackups, {
      after: ["disaster-reinstall"],
    });
    drill("disaster-heartbeat", "only a good backup sends the heartbeat", sendHeartbeat, UPGRADED);
    drill("disaster-restore", "backups are listed, and a restore is undone", restoreAndUndo, UPGRADED);
    drill("disaster-new-address", "a server at another address takes over", moveServer, UPGRADED);
    drill("disaster-earlier-backups", "keep spares the backups of all earlier volumes", outnumberBackups, {
      after: ["disaster-new-address"],
    });
    drill("disaster-both", "the server and the laptop are lost", loseBoth, UPGRADED);
  },
);
