package dev.ottla;

import java.util.List;

/** The API and error names that a {@link FaultRule} accepts. */
public record FaultChoices(List<Api> apis, List<String> errors) {
  /** An API with the matchers that it supports, apart from the client ID and the node ID. */
  public record Api(String name, List<String> matchers) {}
}
