/** A thing in a drawing, or a frame around others. */
export interface Box {
  readonly id: string;
  /** Lines of its label. */
  readonly lines: readonly string[];
  /** Whether it is somebody or something that connects from outside. */
  readonly isOutside?: boolean;
  readonly inner?: readonly Box[];
}

/** A connection between two boxes, in the direction in which it is opened. */
export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly label: string;
}

/** Boxes and the arrows between them. */
export interface Drawing {
  readonly boxes: readonly Box[];
  readonly arrows: readonly Arrow[];
}
