/** The images from folders that masters keep. Layers are large, so they go to `bin/keep-images receive` instead. */

/** An earlier version of an image, to which users can roll back. */
export interface StoredVersion {
  readonly generation: string;
  readonly image: string;
}

/** A layer that a master needs. */
export interface MissingLayer {
  /** Its first position in the image, counted from 1. */
  readonly number: number;
  readonly digest: string;
  /** The largest size, packed by gzip, that the master can serve. Without TLS there is no limit. */
  readonly maxBytes?: number;
}

/** The requests with which a deploy brings an image to the masters. */
export interface ImageStoreRequests {
  /** Makes the master serve images. An image with the same tag under another name is the same. `versions` are those of all images. */
  "find-image": {
    params: { readonly image: string };
    result: {
      readonly isStored: boolean;
      /** That of its configuration, which Docker calls its id. */
      readonly digest?: string;
      readonly versions: readonly StoredVersion[];
      readonly isLeading: boolean;
    };
  };
  /** Takes the configuration of an image. */
  "missing-layers": {
    params: { readonly configuration: string };
    result: readonly MissingLayer[];
  };
  /** The configuration of a stored image, and the paths of its layers; null if this master lacks it. */
  "locate-image": {
    params: { readonly image: string };
    result: { readonly configuration: string; readonly layers: readonly string[] } | null;
  };
  /** Stores an image whose layers have arrived, unless another one with its tag has come first. */
  "add-image": { params: { readonly image: string; readonly configuration: string }; result: null };
  /** Copies an image and its earlier versions from other masters, and removes the images that nothing needs. */
  "retain-image": {
    params: { readonly image: string; readonly versions: readonly StoredVersion[] };
    result: null;
  };
  /** The images from folders that the master stores, and those that tasks have or can return to, which may be in Amazon ECR. */
  "known-images": { params: Record<string, never>; result: readonly string[] };
}
