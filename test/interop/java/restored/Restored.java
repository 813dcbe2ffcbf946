import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.*;

/** See restored-clients.test.ts. */
public class Restored {
  public static void main(String[] args) {
    String bootstrap = args[0], name = args[1];
    new Thread(() -> write(bootstrap, name)).start();
    new Thread(() -> transact(bootstrap, name)).start();
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", name, "group.protocol", args[2],
        "auto.offset.reset", "earliest", "enable.auto.commit", false);
    KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(name));
    while (true)
      try {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          if (!record.value().equals("open")) consumer.commitSync();
          System.out.println("read " + record.value());
        }
      } catch (KafkaException error) {
        failed("consumer", error);
      }
  }

  static void write(String bootstrap, String name) {
    Producer<String, String> producer = producer(Map.of("bootstrap.servers", bootstrap));
    while (true)
      try {
        System.out.println("sent " + producer.send(new ProducerRecord<>(name + "-sent", "x")).get().offset());
        Thread.sleep(100);
      } catch (Exception error) {
        failed("producer", error);
      }
  }

  static void transact(String bootstrap, String name) {
    while (true)
      try (Producer<String, String> producer = producer(Map.of("bootstrap.servers", bootstrap, "transactional.id", name))) {
        producer.initTransactions();
        while (true) {
          producer.beginTransaction();
          producer.send(new ProducerRecord<>(name + "-paid", "x")).get();
          producer.commitTransaction();
          System.out.println("paid");
          Thread.sleep(200);
        }
      } catch (Exception error) {
        failed("transaction", error);
      }
  }

  static Producer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  static void failed(String who, Throwable error) {
    while (error.getCause() != null) error = error.getCause();
    System.out.println(who + " failed: " + error.getClass().getSimpleName());
  }
}
