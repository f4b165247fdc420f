/** Place that keeps the images from a folder. */
export enum ImageStore {
  /** The masters, from which the agents get the images. That needs no registry. */
  MASTERS = "masters",
  /**
   * A private repository in Amazon ECR, which spares the masters of a large cluster the downloads. The computer that deploys needs the AWS
   * CLI. A destroy removes the repository with its images.
   *
   * The AWS CLI uses your environment, and the `profile` and `assumeRole` of the cluster's `AwsProvider`, but not its `accessKey`. The login
   * is kept only in a private temporary file.
   *
   * Each push deletes versions that the masters neither run nor can return to, except for the last four. If a master does not answer, it
   * deletes none. A rehearsal or lab keeps the image on its masters.
   */
  ECR = "ecr",
}
