package org.brokerbench;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The JSON of the HTTP API. A library for it could clash with the application's version. */
record Json(Object value) {
  Json get(String field) {
    return new Json(((Map<?, ?>) value).get(field));
  }

  String text(String field) {
    return (String) get(field).value;
  }

  Long number(String field) {
    return get(field).value instanceof Number number ? number.longValue() : null;
  }

  byte[] bytes(String field) {
    return text(field) == null ? null : Base64.getDecoder().decode(text(field));
  }

  List<String> texts(String field) {
    return get(field).map(item -> (String) item.value);
  }

  <T> List<T> map(Function<Json, T> convert) {
    return ((List<?>) value).stream().map(Json::new).map(convert).toList();
  }

  /** Like {@code Map.of}, but omits the fields whose value is null. */
  static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      if (namesAndValues[i + 1] != null) fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return fields;
  }

  static String write(Object value) {
    if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
    if (value instanceof byte[] bytes) return quote(Base64.getEncoder().encodeToString(bytes));
    if (value instanceof Duration duration) return quote(duration.toMillis() + "ms");
    if (value instanceof Collection<?> items) return items.stream().map(Json::write).collect(joining(",", "[", "]"));
    if (value instanceof Map<?, ?> fields) {
      return fields.entrySet().stream()
          .map(field -> write(field.getKey()) + ":" + write(field.getValue()))
          .collect(joining(",", "{", "}"));
    }
    return quote(value.toString());
  }

  private static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (char c : text.toCharArray()) {
      if (c < ' ' || c == '"' || c == '\\') quoted.append("\\u%04x".formatted((int) c));
      else quoted.append(c);
    }
    return quoted.append('"').toString();
  }
}
