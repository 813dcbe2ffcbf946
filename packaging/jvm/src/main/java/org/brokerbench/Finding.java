package org.brokerbench;

import java.util.List;
import java.util.Locale;

/**
 * Something that is wrong in the cluster or in one of its clients. The three texts may change between releases.
 *
 * @param id the kind of finding, such as {@code weak-acks}, which never changes
 * @param level how serious it is
 * @param clients the client ids that it is about
 * @param groups the groups that it is about
 * @param topics the topics that it is about
 * @param sentence the headline
 * @param evidence the numbers that prove it
 * @param cure how to fix it
 */
public record Finding(
    String id,
    Level level,
    List<String> clients,
    List<String> groups,
    List<String> topics,
    String sentence,
    String evidence,
    String cure) {
  /** How serious a finding is. */
  public enum Level {
    /** Harm that the brokers observed. */
    PROBLEM,
    /** May do harm, or is inferred from timing. */
    RISK,
    /** Only wastes resources. */
    HINT
  }

  static Finding fromJson(Json json) {
    return new Finding(
        json.text("id"),
        Level.valueOf(json.text("level").toUpperCase(Locale.ROOT)),
        json.texts("clients"),
        json.texts("groups"),
        json.texts("topics"),
        json.text("sentence"),
        json.text("evidence"),
        json.text("cure"));
  }
}
