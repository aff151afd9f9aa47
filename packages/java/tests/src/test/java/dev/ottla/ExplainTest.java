package dev.ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.internal.TestStart;
import java.net.CookieHandler;
import java.net.CookieManager;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExplainTest {
  @Test
  void returnsFindingsAndReportsThemOnAnInterruptedThread() {
    try (Ottla kafka = Ottla.start()) {
      assertFalse(kafka.failureReport(Instant.EPOCH).contains("Note:"));
      kafka.createTopic("orders", 1);
      List.of("crm", "other").forEach(group -> kafka.seek(group, Seek.toLatest().topic("orders")));
      Explanation explanation = kafka.explain(new ExplainOptions().group("crm"));
      assertEquals(List.of("empty-topic"), explanation.findings().stream().map(Finding::cause).toList());
      Thread.currentThread().interrupt();
      String report = kafka.failureReport(Instant.EPOCH);
      assertTrue(Thread.interrupted());
      assertTrue(report.contains("\n" + explanation.text() + "\nNote: Group \"other\""), report);
    }
  }

  @Test
  void reportsWhateverGoesWrongInsteadOfThrowing() {
    try (Ottla kafka = Ottla.start()) {
      CookieHandler previous = CookieHandler.getDefault();
      CookieHandler.setDefault(new CookieManager() {
        @Override
        public Map<String, List<String>> get(URI uri, Map<String, List<String>> headers) {
          throw new AssertionError("an unexpected request");
        }
      });
      try {
        String report = kafka.failureReportAfter("");
        assertTrue(report.startsWith("Ottla's report is not available. an unexpected request"), report);
      } finally {
        CookieHandler.setDefault(previous);
      }
    }
  }

  @Test
  void reportsNoneOfManyGroupsThatGotEverything() {
    try (Ottla kafka = Ottla.start()) {
      kafka.produce("orders", NewRecord.of("early"));
      List.of("a", "b", "c").forEach(group -> kafka.seek(group, Seek.toLatest().topic("orders")));
      kafka.seek("crm", Seek.toEarliest().topic("orders"));
      assertEquals(4, kafka.explain().findings().size());
      String report = kafka.failureReport(Instant.EPOCH);
      assertTrue(report.contains("Problem: Group \"crm\""), report);
      assertFalse(report.contains("committed everything"), report);
    }
  }

  @Test
  void saysThatAStoppedBrokerHasNoReport() {
    Ottla kafka = Ottla.start();
    kafka.close();
    assertTrue(kafka.failureReport(Instant.EPOCH).startsWith("Ottla's report is not available."));
  }

  @Test
  void reportsOnlyTheEventsAfterACursor() {
    Ottla stopped;
    try (Ottla kafka = Ottla.start()) {
      kafka.createTopic("earlier");
      String cursor = TestStart.mark(kafka);
      kafka.createTopic("own");
      String report = kafka.failureReportAfter(cursor);
      assertTrue(report.contains("topic own"), report);
      assertFalse(report.contains("topic earlier"), report);
      stopped = kafka;
    }
    assertEquals("", TestStart.mark(stopped));
  }
}
