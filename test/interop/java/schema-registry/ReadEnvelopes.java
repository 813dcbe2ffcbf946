import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;

/** Reads anonymized envelopes with Kafka Connect's converter. It wraps an integer that is too large, which makes it negative. */
public class ReadEnvelopes {
  public static void main(String[] args) {
    var converter = new JsonConverter();
    converter.configure(Map.of(), false);
    Map<String, Object> config = Map.of("bootstrap.servers", args[0], "group.id", "reader", "auto.offset.reset", "earliest");
    int read = 0;
    int overflowed = 0;
    try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of("connect-envelope-masked"));
      for (int polls = 0; read < Integer.parseInt(args[1]) && polls < 60; polls++) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          var converted = converter.toConnectData(record.topic(), record.value());
          ConnectSchema.validateValue(converted.schema(), converted.value());
          var row = (Struct) converted.value();
          if (row.getInt8("age") < 0 || row.getInt16("branch") < 0) overflowed++;
          read++;
        }
      }
    }
    System.out.println("read " + read + ", overflowed " + overflowed);
  }
}
