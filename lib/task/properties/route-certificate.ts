/** The certificate with which the routers serve the host name of a route over HTTPS. */
export class RouteCertificate {
  /**
   * The leading master orders it from Let's Encrypt, and renews it. A name that is not public, such as `notes.lan`, gets none, unless the
   * cluster's router has an `acmeServer` of its own.
   *
   * A failed order is repeated after 1, 5, 15 and 30 minutes, and then after waits that grow to a day, because Let's Encrypt pauses a name
   * that fails too often. Changing the router's DNS or ACME options retries at once.
   *
   * A name that is not public works over HTTP, and has a self-signed certificate over HTTPS.
   */
  public static automatic(): RouteCertificate {
    return new RouteCertificate("automatic");
  }

  /**
   * A certificate of your own. A deploy with another chain replaces it, and restarts no task.
   *
   * @param chain the certificate and those of its authorities, in PEM; may be a Terraform value that is not ephemeral
   * @param privateKey its key in PEM, without a passphrase: a Terraform value, like that of an ephemeral variable
   */
  public static own(chain: string, privateKey: string): RouteCertificate {
    return new RouteCertificate("own", chain, privateKey);
  }

  /** No certificate: the route is served over HTTP. Over HTTPS it has a self-signed one, of which browsers warn. */
  public static none(): RouteCertificate {
    return new RouteCertificate("none");
  }

  private constructor(
    /** @internal */
    public readonly _kind: string,
    /** @internal */
    public readonly _chain?: string,
    /** @internal */
    public readonly _privateKey?: string,
  ) {}
}
