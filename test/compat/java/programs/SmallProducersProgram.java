import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs many producers that send one record per request. Arguments: topic, producers, records per producer. Each producer sends its next
 * record when the previous one is acknowledged. Each line of input is a bootstrap address, for which the program does one run and
 * prints the records per second. The producers are reused for the next run against the same address.
 */
public final class SmallProducersProgram {
    public static void main(String[] args) throws Exception {
        String topic = args[0];
        int count = Integer.parseInt(args[1]);
        int records = Integer.parseInt(args[2]);
        Map<String, List<KafkaProducer<byte[], byte[]>>> producers = new HashMap<>();
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            String bootstrap = input.nextLine();
            if (!producers.containsKey(bootstrap)) producers.put(bootstrap, connect(bootstrap, topic, count));
            System.out.println(Math.round(count * (double) records / sendAll(producers.get(bootstrap), topic, records)));
        }
    }

    private static List<KafkaProducer<byte[], byte[]>> connect(String bootstrap, String topic, int count) throws Exception {
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "acks", "all", "linger.ms", "0", "buffer.memory", "1048576"),
                new ByteArraySerializer(), new ByteArraySerializer());
            producer.send(new ProducerRecord<>(topic, new byte[100])).get();
            producers.add(producer);
        }
        return producers;
    }

    /** Returns the elapsed seconds. */
    private static double sendAll(List<KafkaProducer<byte[], byte[]>> producers, String topic, int records) throws Exception {
        AtomicReference<Exception> failure = new AtomicReference<>();
        CountDownLatch done = new CountDownLatch(producers.size());
        long start = System.nanoTime();
        for (KafkaProducer<byte[], byte[]> producer : producers) {
            sendNext(producer, topic, new AtomicInteger(records), done, failure);
        }
        done.await();
        if (failure.get() != null) throw failure.get();
        return (System.nanoTime() - start) / 1e9;
    }

    private static void sendNext(KafkaProducer<byte[], byte[]> producer, String topic, AtomicInteger left,
                                 CountDownLatch done, AtomicReference<Exception> failure) {
        if (left.getAndDecrement() == 0) {
            done.countDown();
            return;
        }
        producer.send(new ProducerRecord<>(topic, new byte[100]), (metadata, exception) -> {
            if (exception != null) {
                failure.set(exception);
                done.countDown();
            } else {
                sendNext(producer, topic, left, done, failure);
            }
        });
    }
}
