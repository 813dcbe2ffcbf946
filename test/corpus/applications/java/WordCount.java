package shop;

import java.util.*;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.Produced;

/** A word count on Kafka Streams, with a dead letter topic. Arguments: the processing guarantee, the state folder, the bootstrap address. */
public class WordCount {
  public static void main(String[] args) {
    var settings = new Properties();
    settings.put("application.id", "word-count");
    settings.put("processing.guarantee", args[0]);
    settings.put("state.dir", args[1]);
    settings.put("bootstrap.servers", args[2]);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    settings.put("processing.exception.handler", "org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler");
    settings.put("errors.dead.letter.queue.topic.name", "orders-dlt");

    var builder = new StreamsBuilder();
    builder.<String, String>stream("orders")
      .flatMapValues(WordCount::wordsOf)
      .groupBy((key, word) -> word)
      .count()
      .toStream()
      .to("invoices", Produced.with(Serdes.String(), Serdes.Long()));

    var streams = new KafkaStreams(builder.build(), settings);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
    for (var commands = new Scanner(System.in); commands.hasNextLine(); ) {
      if (commands.nextLine().equals("pause")) streams.pause();
      else streams.resume();
    }
  }

  static List<String> wordsOf(String order) {
    if (!order.startsWith("{")) throw new IllegalArgumentException("not an order");
    System.out.println("consumed");
    return List.of("word-" + Math.floorMod(order.hashCode(), 10));
  }
}
