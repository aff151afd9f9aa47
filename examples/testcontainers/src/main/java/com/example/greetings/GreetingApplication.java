package com.example.greetings;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.messaging.handler.annotation.SendTo;

/** A service that writes a greeting for each name. It knows nothing of Ottla. */
@SpringBootApplication
public class GreetingApplication {
  public static void main(String[] args) {
    SpringApplication.run(GreetingApplication.class, args);
  }

  @KafkaListener(topics = "names")
  @SendTo("greetings")
  String greet(String name) {
    return "Hello, " + name;
  }
}
