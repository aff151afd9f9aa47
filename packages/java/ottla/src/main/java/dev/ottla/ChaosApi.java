package dev.ottla;

import static dev.ottla.ControlApi.http;
import static dev.ottla.ControlApi.lastChaos;
import static dev.ottla.JsonBinder.bind;

/** The methods of {@link ControlApi} that start and describe chaos. */
public sealed interface ChaosApi permits ControlApi {
  /** Starts chaos for all clients, with a random seed. */
  default Chaos chaos() {
    return chaos(new ChaosOptions());
  }

  /** Starts a seeded schedule of the faults that a healthy production cluster also has. */
  default Chaos chaos(ChaosOptions options) {
    ChaosReport run = bind(http(this).post("/chaos", options.toJson()), ChaosReport.class);
    Chaos chaos = new Chaos(http(this), run, options.callback());
    lastChaos(this).set(chaos);
    return chaos;
  }

  /** Returns the latest run, and the kinds that the cluster allows. */
  default ChaosStatus chaosStatus() {
    return bind(http(this).get("/chaos"), ChaosStatus.class);
  }

  /** Stops the run that this object last started, if there is one. Only its handle reports a failure of the callback. */
  default void stopChaos() {
    Chaos chaos = lastChaos(this).getAndSet(null);
    if (chaos != null) {
      chaos.end();
    }
  }
}
