package org.brokerbench;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the cluster's responses. Throws {@link IllegalArgumentException} for text that is not JSON. */
final class JsonParser {
  private final String text;
  private int position;

  private JsonParser(String text) {
    this.text = text;
  }

  static Json parse(String text) {
    return new Json(new JsonParser(text).readValue());
  }

  private Object readValue() {
    if (accept("{")) return readObject();
    if (accept("[")) return readArray();
    if (accept("\"")) return readString();
    if (accept("true")) return true;
    if (accept("false")) return false;
    if (accept("null")) return null;
    int start = position;
    while (position < text.length() && "+-.0123456789eE".indexOf(text.charAt(position)) >= 0) position++;
    return new BigDecimal(text.substring(start, position));
  }

  private Map<Object, Object> readObject() {
    Map<Object, Object> fields = new LinkedHashMap<>();
    while (!accept("}")) {
      if (!fields.isEmpty()) expect(",");
      Object name = readValue();
      expect(":");
      fields.put(name, readValue());
    }
    return fields;
  }

  private List<Object> readArray() {
    List<Object> items = new ArrayList<>();
    while (!accept("]")) {
      if (!items.isEmpty()) expect(",");
      items.add(readValue());
    }
    return items;
  }

  private String readString() {
    StringBuilder result = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) result.append(c == '\\' ? readEscape() : c);
    return result.toString();
  }

  private char readEscape() {
    char c = next();
    return switch (c) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> (char) Integer.parseInt(new String(new char[] {next(), next(), next(), next()}), 16);
      default -> c;
    };
  }

  private char next() {
    if (position == text.length()) throw new IllegalArgumentException("Unterminated JSON string");
    return text.charAt(position++);
  }

  private boolean accept(String token) {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) position++;
    if (!text.startsWith(token, position)) return false;
    position += token.length();
    return true;
  }

  private void expect(String token) {
    if (!accept(token)) throw new IllegalArgumentException("Expected " + token + " at JSON position " + position);
  }
}
