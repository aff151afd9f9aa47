package dev.ottla;

import static dev.ottla.ControlApi.http;
import static dev.ottla.JsonBinder.bind;
import static dev.ottla.JsonBinder.bindList;

import java.util.List;

/** The methods of {@link ControlApi} that check an application's output and its clients' settings. */
public sealed interface DeliveryApi permits ControlApi {
  /** Compares an application's output with its input. A violation has the code {@code OTTLA_DELIVERY_VIOLATED}. */
  default DeliveryReport verifyDelivery(DeliveryCheck check) {
    return bind(http(this).post("/delivery/verify", check.toJson()), DeliveryReport.class);
  }

  /** Lists what is risky in how the clients behave, with the setting to change. */
  default List<Advice> advice() {
    return bindList(http(this).get("/advice"), Advice.class);
  }
}
