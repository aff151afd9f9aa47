package dev.ottla;

/** A broker's ID, and its address as {@code host:port}. */
public record BrokerAddress(int nodeId, String address) {
  /** Returns the host of the address. */
  public String host() {
    return address.substring(0, address.lastIndexOf(':'));
  }

  /** Returns the port of the address. */
  public int port() {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }
}
