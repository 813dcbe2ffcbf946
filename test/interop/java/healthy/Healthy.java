import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Healthy BOOTSTRAP GROUP INSTANCE: see healthy-clients.test.ts. */
public class Healthy {
  static volatile boolean isRunning = true;

  public static void main(String[] args) throws Exception {
    String group = args[1], name = args[2];
    var main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      isRunning = false;
      try { main.join(); } catch (InterruptedException ignored) {}
    }));
    Map<String, Object> common = Map.of("bootstrap.servers", args[0], "client.id", name);
    try (
      var writer = producer(common, Map.of("client.id", name + "-writer"));
      var copier = producer(common, Map.of("client.id", name + "-copier", "transactional.id", name));
      var orders = consumer(common, Map.of("client.id", name + "-orders", "group.id", group + "-copy", "enable.auto.commit", false));
      var invoices = consumer(common, Map.of("group.id", group, "group.protocol", "consumer"))
    ) {
      copier.initTransactions();
      orders.subscribe(List.of("orders"));
      invoices.subscribe(List.of("invoices"));
      for (int count = 0; isRunning; count++) {
        writer.send(new ProducerRecord<>("orders", "customer-" + count % 20, name));
        var records = orders.poll(Duration.ofMillis(100));
        if (!records.isEmpty()) {
          copier.beginTransaction();
          for (var record : records) copier.send(new ProducerRecord<>("invoices", record.key(), name));
          try {
            copier.sendOffsetsToTransaction(records.nextOffsets(), orders.groupMetadata());
            copier.commitTransaction();
          } catch (org.apache.kafka.common.KafkaException rebalanced) {
            copier.abortTransaction();
          }
        }
        for (var record : invoices.poll(Duration.ofMillis(100))) System.out.println("{}");
        Thread.sleep(500);
      }
    }
  }

  static KafkaProducer<String, String> producer(Map<String, Object> common, Map<String, Object> own) {
    var settings = new HashMap<>(common);
    settings.putAll(own);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  static KafkaConsumer<String, String> consumer(Map<String, Object> common, Map<String, Object> own) {
    var settings = new HashMap<>(common);
    settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
    settings.putAll(own);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
