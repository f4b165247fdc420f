/** Place that keeps the images from a folder. */
export enum ImageStore {
  /** The masters, from which the agents get the images. That needs no registry. */
  MASTERS = "masters",
  /**
   * A private repository in Amazon ECR, which spares the masters of a large cluster the downloads. The computer that deploys needs the AWS
   * CLI. A destroy removes the repository with its images.
   */
  ECR = "ecr",
}
