package dev.ottla;

import java.io.IOException;

/** Starts a broker, prints its process ID, and ends without closing it when standard input closes. */
final class UserProgram {
  private UserProgram() {}

  public static void main(String[] arguments) throws IOException {
    Ottla.Builder builder = Ottla.builder().topic("orders");
    Ottla kafka = arguments.length == 0 ? builder.start() : builder.brokers(Integer.parseInt(arguments[0])).start();
    kafka.produce("orders", "a", "1");
    if (Boolean.getBoolean("hook")) {
      Runnable hook = () -> System.out.println("the hook read " + kafka.records("orders").size());
      Runtime.getRuntime().addShutdownHook(new Thread(hook));
    }
    System.out.println(kafka.awaitRecords("orders", 1).get(0).keyText() + " " + kafka.pid());
    System.in.readAllBytes();
  }
}
