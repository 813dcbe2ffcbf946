import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;

/** `Shop BOOTSTRAP STATE_FOLDER ID:TOPOLOGY:PROTOCOL:THREADS…` runs applications, prints the description of each, and produces their input. */
public class Shop {
  public static void main(String[] args) throws InterruptedException {
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", args[0]), new StringSerializer(), new StringSerializer())) {
      for (int at = 2; at < args.length; at++) start(args[0], args[1], args[at].split(":"));
      for (int count = 0; ; count++) {
        producer.send(new ProducerRecord<>("pages", "page" + count % 5, "title" + count % 5));
        producer.send(new ProducerRecord<>("clicks", "session" + count % 11, "page" + count % 5));
        producer.send(new ProducerRecord<>("customers", "customer" + count % 4, "name" + count));
        producer.send(new ProducerRecord<>("orders", "order" + count % 13, "customer" + count % 4));
        Thread.sleep(200);
      }
    }
  }

  private static void start(String bootstrap, String stateFolder, String[] options) {
    StreamsBuilder builder = new StreamsBuilder();
    if (options[1].equals("shop")) buildShop(builder);
    else buildVisits(builder);
    Topology topology = builder.build();
    System.out.println("describe " + options[0] + " " + topology.describe().toString().replace("\n", "\\n"));
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", bootstrap,
        "application.id", options[0],
        "state.dir", stateFolder,
        "group.protocol", options[2],
        "num.stream.threads", options[3],
        "commit.interval.ms", 6_000,
        "default.key.serde", Serdes.StringSerde.class,
        "default.value.serde", Serdes.StringSerde.class);
    new KafkaStreams(topology, new StreamsConfig(settings)).start();
  }

  /** Two aggregations in a row, a global table and a foreign-key join. */
  private static void buildShop(StreamsBuilder builder) {
    KStream<String, String> clicks = builder.stream("clicks");
    var counts = clicks
        .join(builder.<String, String>globalTable("pages", Materialized.as("titles")), (session, page) -> page, (page, title) -> title)
        .groupBy((session, title) -> title, Grouped.as("by-title"))
        .count(Materialized.as("title-counts"));
    counts
        .groupBy((title, count) -> KeyValue.pair("remainder" + count % 3, title))
        .count()
        .toStream()
        .mapValues(String::valueOf)
        .to("histogram");
    builder
        .<String, String>table("orders")
        .join(builder.<String, String>table("customers"), customer -> customer, (customer, name) -> name)
        .toStream()
        .to("named-orders");
  }

  /** No name connects anything. Subtopology 0 produces to `flagged` late, and with the keys that subtopology 1 consumes. */
  private static void buildVisits(StreamsBuilder builder) {
    KStream<String, String> clicks = builder.stream("clicks");
    int[] seen = {0};
    clicks.selectKey((session, page) -> page).filter((page, value) -> ++seen[0] > 45).to("flagged");
    clicks
        .groupBy((session, page) -> page, Grouped.as("by-page"))
        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
        .count(Materialized.as("visits"))
        .toStream((window, count) -> window.key())
        .mapValues(String::valueOf)
        .to("page-visits");
    clicks.groupBy((session, page) -> "length" + session.length(), Grouped.as("by-length")).count(Materialized.as("lengths"));
    clicks.groupByKey().reduce((previous, page) -> page, Materialized.as("last-page"));
  }
}
