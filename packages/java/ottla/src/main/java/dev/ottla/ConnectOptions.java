package dev.ottla;

/** The login and the CA for {@link Ottla#connect(String, ConnectOptions)}. */
public final class ConnectOptions extends Fields {
  /** Logs in as a PLAIN or SCRAM user, whose ACLs then apply to every call. */
  public ConnectOptions user(String username, String password) {
    set("username", username);
    set("password", password);
    return this;
  }

  /** Uses TLS, and trusts the certificates in this PEM text. Without it, an https URL uses the JVM's CAs. */
  public ConnectOptions ca(String certificates) {
    set("caCertificate", certificates);
    return this;
  }
}
