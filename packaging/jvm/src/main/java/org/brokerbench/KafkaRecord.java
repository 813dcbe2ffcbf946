package org.brokerbench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.List;

/** A record in a topic. Its key and value may be null. */
public record KafkaRecord(
    String topic, int partition, long offset, Instant timestamp, byte[] key, byte[] value, List<Header> headers) {
  /** A header of a record. Its value may be null. */
  public record Header(String key, byte[] value) {
    /** Returns the value decoded as UTF-8, or null. */
    public String valueAsString() {
      return toText(value);
    }

    @Override
    public String toString() {
      return key + "=" + valueAsString();
    }
  }

  /** Returns the key decoded as UTF-8, or null. */
  public String keyAsString() {
    return toText(key);
  }

  /** Returns the value decoded as UTF-8, or null. */
  public String valueAsString() {
    return toText(value);
  }

  @Override
  public String toString() {
    return "%s-%d@%d key=%s value=%s headers=%s".formatted(topic, partition, offset, keyAsString(), valueAsString(), headers);
  }

  static KafkaRecord fromJson(Json json) {
    return new KafkaRecord(
        json.text("topic"),
        json.number("partition").intValue(),
        json.number("offset"),
        Instant.ofEpochMilli(json.number("timestampMs")),
        json.bytes("key"),
        json.bytes("value"),
        json.get("headers").map(header -> new Header(header.text("key"), header.bytes("value"))));
  }

  private static String toText(byte[] bytes) {
    return bytes == null ? null : new String(bytes, UTF_8);
  }
}
