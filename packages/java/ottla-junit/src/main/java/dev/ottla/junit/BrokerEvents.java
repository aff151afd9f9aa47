package dev.ottla.junit;

/** Carries the broker's events as a suppressed exception, which every test report prints with the failure. */
final class BrokerEvents extends Exception {
  private static final long serialVersionUID = 1L;

  BrokerEvents(String report) {
    super(report, null, false, false);
  }
}
