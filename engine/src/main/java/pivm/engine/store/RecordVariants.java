package pivm.engine.store;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * Converts the records of a sealed type to JSON and back. One member holds a word that identifies
 * the record type: {@code {"do": "start"}}.
 */
public final class RecordVariants<T> {
  private final Class<T> type;
  private final RecordCodec codec;
  private final String member;
  private final Map<String, Class<? extends Record>> types;
  private final Map<Class<?>, String> words = new HashMap<>();

  /**
   * @param member the member that holds the word
   * @param types the record types by their words, which must never change since stored data
   *     contains them
   */
  public RecordVariants(
      Class<T> type, RecordCodec codec, String member, Map<String, Class<? extends Record>> types) {
    this.type = type;
    this.codec = codec;
    this.member = member;
    this.types = Map.copyOf(types);
    types.forEach((word, one) -> words.put(one, word));
  }

  public Json.Obj write(T value) {
    Json.Builder form = Json.object().put(member, words.get(value.getClass()));
    codec.write((Record) value).members().forEach(form::put);
    return form.build();
  }

  /**
   * Reads a record; returns null if the word is unknown.
   *
   * @throws IllegalArgumentException if the JSON doesn't fit the record
   */
  public @Nullable T read(Json.Obj form) {
    Class<? extends Record> known = types.get(form.text(member, ""));
    return known == null ? null : type.cast(codec.read(known, form));
  }
}
