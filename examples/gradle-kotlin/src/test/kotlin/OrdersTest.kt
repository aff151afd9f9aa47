import dev.ottla.FaultRule
import dev.ottla.Ottla
import dev.ottla.junit.OttlaTest
import org.apache.kafka.clients.producer.KafkaProducer
import org.apache.kafka.clients.producer.ProducerRecord
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test

// The two tests have different brokers, so they run in parallel.
class OrdersTest {
    @Test
    @OttlaTest(topics = ["orders"])
    fun `a producer retries`(kafka: Ottla) {
        kafka.fault(FaultRule().api("Produce").topic("orders").error("NOT_ENOUGH_REPLICAS"))
        KafkaProducer<String, String>(kafka.producerProperties()).use { it.send(ProducerRecord("orders", "a", "12")).get() }
        assertEquals(12, kafka.awaitRecords("orders", 1).single().text()?.toInt())
        kafka.verifyFaults()
    }

    @Test
    @OttlaTest(topics = ["prices"])
    fun `a tombstone has no text`(kafka: Ottla) {
        kafka.produce("prices", "tea", "3")
        kafka.produce("prices", "tea", null)
        assertEquals(listOf(3, null), kafka.records("prices").map { it.text()?.toInt() })
    }
}
