package shop;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The application of the manual's first example. */
final class Billing implements AutoCloseable {
  private volatile boolean isRunning = true;
  private CompletableFuture<Void> loop;

  static Billing start(String bootstrap) {
    Billing billing = new Billing();
    billing.loop = CompletableFuture.runAsync(() -> billing.run(bootstrap));
    return billing;
  }

  private void run(String bootstrap) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", "billing", "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      consumer.subscribe(List.of("orders"));
      while (isRunning) {
        for (var order : consumer.poll(Duration.ofMillis(100))) {
          producer.send(new ProducerRecord<>("payments", order.key(), "paid"));
        }
        producer.flush();
        consumer.commitSync();
      }
    }
  }

  @Override
  public void close() {
    isRunning = false;
    loop.join();
  }
}
