package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/**
 * The directed experiments of a run of chaos.
 *
 * @param commitIntervalMs the time between the application's commits, or null if it was not measured
 */
public record ChaosExperiments(List<Experiment> experiments, @RecentlyNullable Long commitIntervalMs) {
  /**
   * The outcome of one experiment.
   *
   * @param state {@code met} if it met real work, and otherwise {@code pending} or {@code missed}
   */
  public record Experiment(String name, String state, String description) {}
}
