package com.example.quarkus;

import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Outgoing;

/** Writes an invoice for each order. */
@ApplicationScoped
public class OrderListener {
  /** Adds 20% tax to an amount in cents. */
  @Incoming("orders")
  @Outgoing("invoices")
  public String bill(String cents) {
    return Long.toString(Long.parseLong(cents) * 120 / 100);
  }
}
