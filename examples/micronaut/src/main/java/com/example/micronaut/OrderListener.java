package com.example.micronaut;

import io.micronaut.configuration.kafka.annotation.KafkaKey;
import io.micronaut.configuration.kafka.annotation.KafkaListener;
import io.micronaut.configuration.kafka.annotation.OffsetReset;
import io.micronaut.configuration.kafka.annotation.Topic;
import io.micronaut.messaging.annotation.SendTo;

/** Writes an invoice for each order. */
@KafkaListener(groupId = "billing", offsetReset = OffsetReset.EARLIEST)
public class OrderListener {
  /** Adds 20% tax to an amount in cents. */
  @Topic("orders")
  @SendTo("invoices")
  public String bill(@KafkaKey String id, String cents) {
    return Long.toString(Long.parseLong(cents) * 120 / 100);
  }
}
