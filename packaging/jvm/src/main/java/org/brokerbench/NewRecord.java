package org.brokerbench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A record to produce: {@code new NewRecord().key("7").value(bytes).header("source", "web")}. Text is encoded in UTF-8. */
public final class NewRecord {
  private final List<Map<String, Object>> headers = new ArrayList<>();
  private byte[] key;
  private byte[] value;
  private Integer partition;
  private Long timestampMs;

  /** Creates a record whose key and value are null. */
  public NewRecord() {}

  /** Sets the key. */
  public NewRecord key(byte[] bytes) {
    key = bytes;
    return this;
  }

  /** Sets the key. */
  public NewRecord key(String text) {
    return key(toBytes(text));
  }

  /** Sets the value. */
  public NewRecord value(byte[] bytes) {
    value = bytes;
    return this;
  }

  /** Sets the value. */
  public NewRecord value(String text) {
    return value(toBytes(text));
  }

  /** Adds a header. */
  public NewRecord header(String name, byte[] bytes) {
    headers.add(Json.object("key", name, "value", bytes));
    return this;
  }

  /** Adds a header. */
  public NewRecord header(String name, String text) {
    return header(name, toBytes(text));
  }

  /** Sets the partition, which otherwise depends on the key. */
  public NewRecord partition(int index) {
    partition = index;
    return this;
  }

  /** Sets the timestamp, which otherwise is the current time. */
  public NewRecord timestamp(Instant time) {
    timestampMs = time.toEpochMilli();
    return this;
  }

  Map<String, Object> toJson() {
    return Json.object("key", key, "value", value, "headers", headers, "partition", partition, "timestampMs", timestampMs);
  }

  private static byte[] toBytes(String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }
}
