import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A member of a share group. See test/helpers/checks/share-workers.ts. */
public class ShareWorker {
  /** The consumer returns a renewed record once more, without a new delivery. */
  private static final Set<Long> renewed = new HashSet<>();

  public static void main(String[] args) {
    String mode = args[2];
    CompletableFuture<Void> ended = CompletableFuture.runAsync(ShareWorker::readToEnd);
    try (var consumer = new KafkaShareConsumer<>(settings(args[0], args[1], mode), new StringDeserializer(), new StringDeserializer())) {
      consumer.setAcknowledgementCommitCallback((offsets, error) -> {
        if (error != null) System.out.printf("{\"error\":\"%s\"}%n", error.getClass().getSimpleName());
        System.out.printf("{\"confirmed\":%b}%n", error == null);
      });
      consumer.subscribe(List.of(args[1]));
      while (!ended.isDone()) {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
        if (records.isEmpty()) continue;
        work(consumer, records, mode);
        if (mode.equals("hold")) ended.join();
      }
    }
  }

  private static Map<String, Object> settings(String bootstrap, String group, String mode) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "group.id", group, "fetch.max.wait.ms", 200));
    settings.put("share.acknowledgement.mode", mode.equals("implicit") ? "implicit" : "explicit");
    if (mode.equals("limit")) settings.putAll(Map.of("share.acquire.mode", "record_limit", "max.poll.records", 2));
    return settings;
  }

  private static void work(KafkaShareConsumer<String, String> consumer, ConsumerRecords<String, String> records, String mode) {
    for (ConsumerRecord<String, String> record : records) {
      int delivery = record.deliveryCount().orElseThrow();
      if (!renewed.contains(record.offset()))
        System.out.printf("{\"offset\":%d,\"delivery\":%d,\"among\":%d}%n", record.offset(), delivery, records.count());
      if (!mode.equals("implicit") && !mode.equals("hold")) consumer.acknowledge(record, typeFor(record, delivery));
    }
    if (mode.equals("async")) consumer.commitAsync();
    else if (mode.equals("sync") || mode.equals("limit")) consumer.commitSync();
  }

  private static AcknowledgeType typeFor(ConsumerRecord<String, String> record, int delivery) {
    return switch (record.value()) {
      case "reject" -> AcknowledgeType.REJECT;
      case "poison" -> AcknowledgeType.RELEASE;
      case "release" -> delivery == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
      case "renew" -> renewed.add(record.offset()) ? AcknowledgeType.RENEW : AcknowledgeType.ACCEPT;
      default -> AcknowledgeType.ACCEPT;
    };
  }

  private static void readToEnd() {
    try {
      System.in.readAllBytes();
    } catch (IOException error) {
      throw new IllegalStateException(error);
    }
  }
}
