package org.brokerbench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A topic to create: {@code Topic.named("prices").partitions(3).config("cleanup.policy", "compact")}. */
public final class Topic {
  private final String name;
  private final Map<String, String> configs = new LinkedHashMap<>();
  private Integer partitions;
  private Integer replicationFactor;

  private Topic(String name) {
    this.name = Objects.requireNonNull(name, "name");
  }

  /** Returns a topic with the default settings. */
  public static Topic named(String name) {
    return new Topic(name);
  }

  /** Sets the number of partitions. The default is the cluster's {@code num.partitions}. */
  public Topic partitions(int count) {
    partitions = count;
    return this;
  }

  /** Sets the number of replicas. The default is 3, or the number of brokers if that is lower. */
  public Topic replicationFactor(int count) {
    replicationFactor = count;
    return this;
  }

  /** Sets a topic config. */
  public Topic config(String key, Object value) {
    configs.put(key, value.toString());
    return this;
  }

  Map<String, Object> toJson() {
    return Json.object("name", name, "partitions", partitions, "replicationFactor", replicationFactor, "configs", configs);
  }

  List<String> toArguments() {
    List<String> arguments = new ArrayList<>();
    arguments.add("--topic=" + name + ":" + Objects.toString(partitions, "") + ":" + Objects.toString(replicationFactor, ""));
    configs.forEach((key, value) -> arguments.add("--topic-config=" + name + ":" + key + "=" + value));
    return arguments;
  }
}
