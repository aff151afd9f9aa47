/** The test KDC that `--kerberos` and `kerberos: true` start, and the files that clients need to log in with it. */

export interface KerberosUser {
  readonly username: string;
  /** The user's Kerberos principal, such as `alice@OTTLA.TEST`. */
  readonly principal: string;
  /** The path of the user's keytab. */
  readonly keytabFile: string;
}

export interface KerberosFiles {
  /** The Kerberos realm, `OTTLA.TEST`. */
  readonly realm: string;
  /** The value for a client's `sasl.kerberos.service.name`. */
  readonly serviceName: string;
  /** The KDC's address as `host:port`. */
  readonly kdcAddress: string;
  /** The path to pass as `KRB5_CONFIG`, or to a JVM as `java.security.krb5.conf`. */
  readonly krb5ConfFile: string;
  /** The path of the Java client settings that log the first user in with GSSAPI. */
  readonly propertiesFile: string;
  /** The path of the same settings for librdkafka and kcat. */
  readonly librdkafkaFile: string;
  readonly users: readonly KerberosUser[];
}

/** An omitted field keeps its value. Tickets that were already issued do not change. */
export interface KdcChange {
  /** A stopped KDC refuses connections. It starts again on the same port. */
  readonly running?: boolean | undefined;
  /** The longest lifetime of a new ticket. */
  readonly ticketLifetimeMs?: number | undefined;
  /** How long a new ticket can be renewed. With 0, tickets are not renewable. */
  readonly renewLifetimeMs?: number | undefined;
  /** How far the KDC's clock is ahead of the machine's. A negative offset puts it behind. */
  readonly clockOffsetMs?: number | undefined;
}

/** The state and the settings of the test KDC. */
export interface KdcStatus {
  readonly realm: string;
  /** The KDC's address as `host:port`. */
  readonly kdcAddress: string;
  readonly running: boolean;
  readonly ticketLifetimeMs: number;
  readonly renewLifetimeMs: number;
  readonly clockOffsetMs: number;
}
