package dev.ottla;

import static dev.ottla.ControlApi.http;
import static dev.ottla.JsonBinder.bind;

/** The methods of {@link ControlApi} that control the test KDC. They need {@link Ottla.Builder#kerberos}. */
public sealed interface KdcApi permits ControlApi {
  /** Returns the state and the settings of the KDC. */
  default KdcStatus kdc() {
    return bind(http(this).get("/kdc"), KdcStatus.class);
  }

  /** Changes the KDC until the next reset. Tickets that it has already issued do not change. */
  default KdcStatus changeKdc(KdcChange change) {
    return bind(http(this).post("/kdc", change.toJson()), KdcStatus.class);
  }
}
