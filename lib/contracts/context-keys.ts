/** Keys of cdktf's context that a simulation sets for the constructs. */

/** The member `config` of each image from `--image`, by the image's name. */
export const GIVEN_IMAGES = "cdktf-mesos:givenImages";

/** The copies of other projects that `MesosCluster.fromProject` reads, by the folders of the originals. */
export const PROJECT_COPIES = "cdktf-mesos:projectCopies";

/** The sources with which the lab replaces the default ones, which its machines cannot reach. */
export const LAB_ARTIFACTS = "cdktf-mesos:labArtifacts";

/** The project that was copied. The copy lacks the folders outside it, which `TaskImage.fromFolder` may need. */
export const ORIGINAL_PROJECT = "cdktf-mesos:originalProject";
