/** The part of an amendment that gives a service its fixed address. The launcher reads it. */
export interface FixedAddress {
  /** Seconds for which a replica that is being stopped may still use its open connections. */
  readonly graceSec: number;
}

/** The range of all fixed addresses: part of the reserved 240.0.0.0/4, without the broadcast address at its end. */
export const ADDRESS_RANGE = "240.0.0.0/5";
