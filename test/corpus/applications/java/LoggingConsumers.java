package shop;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.*;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;

/** The Java applications that log what they process, for the record histories. Arguments: the name, the bootstrap address. */
public class LoggingConsumers {
  static final Duration POLL = Duration.ofMillis(200);
  static final TopicPartition FIRST = new TopicPartition("orders", 0);

  public static void main(String[] args) throws InterruptedException {
    switch (args[0]) {
      case "retries-by-seek" -> retryBySeek(args[1]);
      case "driver-and-executor" -> runDriverAndExecutor(args[1]);
      case "streams" -> runStreams(args[1]);
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  static void log(String step, int partition, long offset) {
    System.out.println(step + " billing " + partition + " " + offset);
  }

  static KafkaConsumer<String, String> createConsumer(String bootstrap, String group) {
    Map<String, Object> settings =
      Map.of("bootstrap.servers", bootstrap, "group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  /** Like spring-kafka's error handler, it commits what has succeeded and seeks back to the failed record. The third attempt succeeds. */
  static void retryBySeek(String bootstrap) throws InterruptedException {
    var consumer = createConsumer(bootstrap, "billing");
    consumer.subscribe(List.of("orders"));
    var failures = 0;
    while (true) {
      var orders = consumer.poll(POLL);
      for (var order : orders) {
        log("started", order.partition(), order.offset());
        if (order.offset() == 5 && failures++ < 2) {
          log("failed", order.partition(), order.offset());
          consumer.seek(FIRST, order.offset());
          Thread.sleep(500);
          break;
        }
        log("finished", order.partition(), order.offset());
      }
      if (!orders.isEmpty()) consumer.commitSync();
    }
  }

  /** As in Spark's DStreams, the driver is a paused member that commits, and the executor fetches with assign(). */
  static void runDriverAndExecutor(String bootstrap) {
    var driver = createConsumer(bootstrap, "billing");
    driver.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        driver.pause(partitions);
      }
    });
    var executor = createConsumer(bootstrap, "spark-executor-billing");
    executor.assign(List.of(FIRST));
    executor.seek(FIRST, 0);
    while (true) {
      driver.poll(Duration.ofSeconds(1));
      if (driver.assignment().isEmpty()) continue;
      long end = driver.endOffsets(List.of(FIRST)).get(FIRST);
      if (executor.position(FIRST) >= end) continue;
      while (executor.position(FIRST) < end) {
        for (var order : executor.poll(POLL)) {
          log("started", order.partition(), order.offset());
          log("finished", order.partition(), order.offset());
        }
      }
      driver.commitSync(Map.of(FIRST, new OffsetAndMetadata(executor.position(FIRST))));
    }
  }

  /** The default handler, which ends the application. */
  public static class LoggingHandler extends LogAndFailExceptionHandler {
    @Override
    public Response handleError(ErrorHandlerContext context, ConsumerRecord<byte[], byte[]> order, Exception error) {
      log("failed", order.partition(), order.offset());
      return super.handleError(context, order, error);
    }
  }

  static class LoggingProcessor extends ContextualProcessor<String, String, Void, Void> {
    @Override
    public void process(Record<String, String> order) {
      var position = context().recordMetadata().orElseThrow();
      log("started", position.partition(), position.offset());
      log("finished", position.partition(), position.offset());
    }
  }

  static void runStreams(String bootstrap) throws InterruptedException {
    var settings = new Properties();
    settings.put("application.id", "billing");
    settings.put("bootstrap.servers", bootstrap);
    settings.put("state.dir", "state");
    settings.put("session.timeout.ms", 6_000);
    settings.put("heartbeat.interval.ms", 1_000);
    settings.put("deserialization.exception.handler", LoggingHandler.class);
    Deserializer<String> json = (topic, bytes) -> {
      if (bytes[0] != '{') throw new SerializationException("not JSON");
      return new String(bytes);
    };
    var builder = new StreamsBuilder();
    builder.stream("orders", Consumed.with(Serdes.String(), Serdes.serdeFrom(new StringSerializer(), json))).process(LoggingProcessor::new);
    var streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener((state, previous) -> System.out.println("state " + state));
    streams.start();
    // The thread that closes a failed client is a daemon.
    Thread.currentThread().join();
  }
}
