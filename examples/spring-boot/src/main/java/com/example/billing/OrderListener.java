package com.example.billing;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;

/** Reads orders, whose value is a net amount in cents, and writes invoices that include tax. */
@Component
class OrderListener {
  private static final int TAX_PERCENT = 20;

  private final KafkaTemplate<String, String> template;

  OrderListener(KafkaTemplate<String, String> template) {
    this.template = template;
  }

  @KafkaListener(topics = "orders")
  void bill(ConsumerRecord<String, String> order) {
    long net = Long.parseLong(order.value());
    long gross = net + net * TAX_PERCENT / 100;
    // The order's offset is committed when this method returns, so the invoice must be stored by then.
    template.send("invoices", order.key(), String.valueOf(gross)).join();
  }
}
