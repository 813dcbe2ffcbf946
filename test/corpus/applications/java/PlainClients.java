package shop;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.*;

/** The broken applications on the Java client. Arguments: the name, the bootstrap address. */
public class PlainClients {
  public static void main(String[] args) throws InterruptedException {
    var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", args[1]));
    switch (args[0]) {
      case "failing-deserializer" -> failingDeserializer(settings);
      case "long-transaction-timeout" -> longTransactionTimeout(settings);
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  static void failingDeserializer(Map<String, Object> settings) throws InterruptedException {
    settings.put("group.id", "billing");
    settings.put("auto.offset.reset", "earliest");
    Deserializer<String> json = (topic, bytes) -> {
      if (bytes[0] != '{') throw new SerializationException("not JSON");
      return new String(bytes);
    };
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), json);
    consumer.subscribe(List.of("orders"));
    while (true) {
      try {
        consumer.poll(Duration.ofSeconds(1)).forEach(order -> System.out.println("consumed"));
      } catch (SerializationException error) {
        System.out.println(error);
        Thread.sleep(200);
      }
    }
  }

  static void longTransactionTimeout(Map<String, Object> settings) throws InterruptedException {
    settings.put("transactional.id", "sink-0-1");
    settings.put("transaction.timeout.ms", 3_600_000);
    while (true) {
      try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        producer.initTransactions();
      } catch (KafkaException error) {
        System.out.println(error);
      }
      Thread.sleep(5_000);
    }
  }
}
