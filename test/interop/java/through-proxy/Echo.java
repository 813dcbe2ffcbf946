import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Echo BOOTSTRAP NAME: see proxy-leader-moves.test.ts. With the name `java-share`, it reads in a share group. */
public class Echo {
  public static void main(String[] args) throws Exception {
    String name = args[1];
    Map<String, Object> common = Map.of("bootstrap.servers", args[0], "client.id", "app-" + name, "retry.backoff.ms", 20);
    var producer = new KafkaProducer<>(common, new StringSerializer(), new StringSerializer());
    var reading = new HashMap<>(common);
    reading.put("group.id", name);
    Runnable read = name.equals("java-share") ? sharing(reading, name) : consuming(reading, name);
    for (;;) {
      producer.send(new ProducerRecord<>(name, String.valueOf(System.currentTimeMillis())));
      read.run();
      Thread.sleep(30);
    }
  }

  static Runnable consuming(Map<String, Object> settings, String topic) {
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return () -> consumer.poll(Duration.ofMillis(10)).forEach(record -> System.out.println(record.value()));
  }

  static Runnable sharing(Map<String, Object> settings, String topic) {
    var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return () -> {
      consumer.poll(Duration.ofMillis(10)).forEach(record -> System.out.println(record.value()));
      consumer.commitAsync();
    };
  }
}
