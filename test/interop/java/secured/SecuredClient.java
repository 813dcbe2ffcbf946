import java.io.FileReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** `write FILE…` or `copy FILE`, with files of client properties. Prints one line for each file: `ok`, or the cause of the failure. */
public class SecuredClient {
  public static void main(String[] args) throws Exception {
    for (String file : List.of(args).subList(1, args.length)) {
      Properties properties = new Properties();
      properties.load(new FileReader(file));
      try {
        if (args[0].equals("write")) write(properties);
        else copy(properties);
        System.out.println("result: ok");
      } catch (Exception error) {
        Throwable cause = error;
        while (cause.getCause() != null) cause = cause.getCause();
        System.out.println("result: " + cause);
      }
    }
    // A producer that was refused may keep trying.
    Runtime.getRuntime().halt(0);
  }

  static void write(Properties properties) throws Exception {
    try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "from Java")).get();
    }
  }

  /** Copies one record from orders to invoices, in a transaction. */
  static void copy(Properties properties) throws Exception {
    properties.putAll(Map.of("group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", "false"));
    var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    properties.put("transactional.id", "billing-1");
    var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    try (consumer) {
      producer.initTransactions();
      consumer.subscribe(List.of("orders"));
      var record = consumer.poll(Duration.ofSeconds(60)).iterator().next();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("invoices", record.value())).get();
      var partition = new TopicPartition(record.topic(), record.partition());
      producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(record.offset())), consumer.groupMetadata());
      producer.commitTransaction();
    }
  }
}
