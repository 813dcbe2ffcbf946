import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * Counts equal values in a streams group, with a repartition topic and a changelog: CountValues BOOTSTRAP GROUP TOPIC STATE_FOLDER. Runs
 * until it is ended.
 */
public class CountValues {
  public static void main(String[] args) throws Exception {
    Properties settings = new Properties();
    settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, args[0]);
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, args[1]);
    settings.put(StreamsConfig.STATE_DIR_CONFIG, args[3]);
    settings.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
    settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 100);
    settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);

    StreamsBuilder builder = new StreamsBuilder();
    builder
        .<String, String>stream(args[2])
        .groupBy((key, value) -> value, Grouped.as("values"))
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));

    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    KafkaStreams.CloseOptions leaving = new KafkaStreams.CloseOptions().timeout(Duration.ofSeconds(20)).leaveGroup(true);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(leaving)));
    streams.start();
    Thread.currentThread().join();
  }
}
