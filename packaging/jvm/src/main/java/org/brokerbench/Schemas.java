package org.brokerbench;

import java.util.Map;

/**
 * Says which parts of a record have a schema in the cluster's registry: {@code Schemas.forValues()}. A test gives and gets those
 * parts as JSON text. Instances are immutable.
 *
 * <p>Subjects and types apply only to producing, because a record in a topic names its own schema.
 */
public final class Schemas {
  static final Schemas NONE = new Schemas(null, null);

  /** Null for a part without a schema. */
  private final Map<String, Object> key;
  private final Map<String, Object> value;

  private Schemas(Map<String, Object> key, Map<String, Object> value) {
    this.key = key;
    this.value = value;
  }

  /** Values have a schema, by default the latest version of {@code TOPIC-value}. */
  public static Schemas forValues() {
    return new Schemas(null, Map.of());
  }

  /** Keys have a schema, by default the latest version of {@code TOPIC-key}. */
  public static Schemas forKeys() {
    return new Schemas(Map.of(), null);
  }

  /** Both keys and values have a schema. */
  public static Schemas forKeysAndValues() {
    return new Schemas(Map.of(), Map.of());
  }

  /** Encodes keys with the latest version of this subject. */
  public Schemas keySubject(String subject) {
    return new Schemas(with(key, "subject", subject), value);
  }

  /** Encodes keys as this Protobuf message. */
  public Schemas keyType(String type) {
    return new Schemas(with(key, "type", type), value);
  }

  /** Encodes values with the latest version of this subject. */
  public Schemas valueSubject(String subject) {
    return new Schemas(key, with(value, "subject", subject));
  }

  /** Encodes values as this Protobuf message. */
  public Schemas valueType(String type) {
    return new Schemas(key, with(value, "type", type));
  }

  Map<String, Object> toEncodingJson() {
    return Json.object("keySchema", key, "valueSchema", value);
  }

  Map<String, Object> toDecodingJson() {
    return Map.of("keySchema", key != null, "valueSchema", value != null);
  }

  private static Map<String, Object> with(Map<String, Object> choice, String field, String text) {
    Map<String, Object> changed = Json.object();
    if (choice != null) changed.putAll(choice);
    changed.put(field, text);
    return changed;
  }
}
