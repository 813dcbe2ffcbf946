package matrix;

import java.util.*;
import java.util.regex.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The application of the built-in scenarios on the frameworks' defaults: Billing streams|spring at-least-once|exactly-once. */
@EnableAutoConfiguration
public class Billing {
  static final Pattern ORDER = Pattern.compile("\\{\"id\": ?(\\d+).*}");

  /** Returns no payment for an order that cannot be parsed. */
  static List<String> toPayments(String order) {
    Matcher matcher = ORDER.matcher(order);
    return matcher.matches() ? List.of("{\"paid\": " + matcher.group(1) + "}") : List.of();
  }

  static class RecordListener {
    @Autowired KafkaTemplate<String, String> template;

    @KafkaListener(topics = "orders", groupId = "billing")
    void pay(ConsumerRecord<String, String> order) {
      for (String payment : toPayments(order.value())) template.send("payments", order.key(), payment).join();
    }
  }

  /** A transaction for each record would not keep up with the feed. */
  static class BatchListener {
    @Autowired KafkaTemplate<String, String> template;

    @KafkaListener(topics = "orders", groupId = "billing")
    void pay(List<ConsumerRecord<String, String>> orders) {
      for (var order : orders) for (String payment : toPayments(order.value())) template.send("payments", order.key(), payment);
    }
  }

  static void startSpring(boolean isExactlyOnce, String instance) {
    var settings = new ArrayList<>(List.of("--spring.kafka.consumer.auto-offset-reset=earliest", "--logging.level.root=error"));
    // These restore Spring Boot's defaults, which Spring Cloud Stream replaces just by being on the class path.
    for (String part : List.of("key", "value")) {
      settings.add("--spring.kafka.consumer." + part + "-deserializer=" + StringDeserializer.class.getName());
      settings.add("--spring.kafka.producer." + part + "-serializer=" + StringSerializer.class.getName());
    }
    if (isExactlyOnce) {
      settings.add("--spring.kafka.producer.transaction-id-prefix=billing-" + instance + "-");
      settings.add("--spring.kafka.consumer.isolation-level=read_committed");
      settings.add("--spring.kafka.listener.type=batch");
    }
    Class<?>[] sources = {Billing.class, isExactlyOnce ? BatchListener.class : RecordListener.class};
    SpringApplication.run(sources, settings.toArray(String[]::new));
  }

  static void startStreams(boolean isExactlyOnce) throws Exception {
    var builder = new StreamsBuilder();
    builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
      .flatMapValues(Billing::toPayments)
      .to("payments", Produced.with(Serdes.String(), Serdes.String()));
    var settings = new Properties();
    settings.put("application.id", "billing");
    settings.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    if (isExactlyOnce) settings.put("processing.guarantee", "exactly_once_v2");
    var streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener((state, previous) -> {
      if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
    });
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }

  public static void main(String[] arguments) throws Exception {
    boolean isExactlyOnce = arguments[1].equals("exactly-once");
    if (arguments[0].equals("spring")) startSpring(isExactlyOnce, System.getenv("BROKERBENCH_INSTANCE"));
    else startStreams(isExactlyOnce);
  }
}
