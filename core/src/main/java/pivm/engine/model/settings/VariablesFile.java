package pivm.engine.model.settings;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;
import pivm.engine.text.JsonFault;
import pivm.proxmox.json.JsonTokens;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;

/**
 * The content of a {@code variables.json}.
 *
 * @param entries the entries, by {@code section.name}
 * @param sections positions of the sections by name
 */
public record VariablesFile(
    SortedMap<String, Entry> entries, SortedMap<String, Place> sections, List<Finding> findings) {

  /**
   * @param text the value; for a secret reference {@code env:NAME}
   */
  public record Entry(String text, Place place) {}

  public VariablesFile {
    entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
    sections = Collections.unmodifiableSortedMap(new TreeMap<>(sections));
    findings = List.copyOf(findings);
  }

  public static VariablesFile none() {
    return new VariablesFile(new TreeMap<>(), new TreeMap<>(), List.of());
  }

  /** Parses the file. Accepts comments and trailing commas. */
  public static VariablesFile read(String file, String text) {
    return JsonTokens.read(text, tokens -> of(file, tokens));
  }

  private static VariablesFile of(String file, JsonTokens tokens) {
    var reader = new Reader(file);
    try {
      reader.root(tokens);
    } catch (JacksonException malformed) {
      TokenStreamLocation at = malformed.getLocation();
      reader.error(
          at == null ? new Place(file, 1, 1) : new Place(file, at.getLineNr(), at.getColumnNr()),
          "this is not valid JSON: " + JsonFault.words(malformed));
    }
    return new VariablesFile(reader.entries, reader.sections, reader.findings);
  }

  private static final class Reader {
    /** The settings whose items may be written as a JSON list, instead of with commas. */
    private static final Set<String> LISTS =
        Set.of(
            GitKeys.CORRECT.path(),
            GitKeys.SECRETS.path(),
            GitKeys.AFTER.path(),
            SshKeys.HOSTS.path());

    private final String file;
    private final TreeMap<String, Entry> entries = new TreeMap<>();
    private final TreeMap<String, Place> sections = new TreeMap<>();
    private final List<Finding> findings = new ArrayList<>();

    Reader(String file) {
      this.file = file;
    }

    void root(JsonTokens tokens) {
      if (tokens.next() != JsonToken.START_OBJECT) {
        error(place(tokens), "the file must contain an object with sections");
        return;
      }
      for (String name = tokens.nextName(); name != null; name = tokens.nextName()) {
        Place place = place(tokens);
        JsonToken token = tokens.next();
        if (name.equals("$schema") || name.equals("//")) {
          tokens.skip(token);
        } else if (token == JsonToken.START_OBJECT) {
          if (sections.put(name, place) != null) {
            error(place, "the section " + name + " is a duplicate");
          }
          section(tokens, name);
        } else {
          error(place, name + " must be an object with the section's settings");
          tokens.skip(token);
        }
      }
    }

    private void section(JsonTokens tokens, String section) {
      for (String name = tokens.nextName(); name != null; name = tokens.nextName()) {
        Place place = place(tokens);
        JsonToken token = tokens.next();
        String path = section + "." + name;
        String text =
            token == JsonToken.START_ARRAY && LISTS.contains(path)
                ? list(tokens)
                : token.isStructStart() ? reference(tokens, token) : tokens.text();
        if (name.equals("//") || token == JsonToken.VALUE_NULL) {
          continue;
        }
        if (text == null) {
          error(place, path + " must be a string, a number, true or false");
        } else if (entries.put(path, new Entry(text, place)) != null) {
          error(place, path + " is a duplicate");
        }
      }
    }

    /** Joins the items of a list with commas; null if one is neither a string nor a number. */
    private static @Nullable String list(JsonTokens tokens) {
      var items = new StringJoiner(",").setEmptyValue("none");
      boolean plain = true;
      for (JsonToken item = tokens.next(); item != JsonToken.END_ARRAY; item = tokens.next()) {
        plain &= item == JsonToken.VALUE_STRING || item == JsonToken.VALUE_NUMBER_INT;
        items.add(tokens.text());
        tokens.skip(item);
      }
      return plain ? items.toString() : null;
    }

    /** Returns the reference in {@code {"secret": "env:NAME"}}; null for any other structure. */
    private static @Nullable String reference(JsonTokens tokens, JsonToken start) {
      if (start != JsonToken.START_OBJECT) {
        tokens.skip(start);
        return null;
      }
      String found = null;
      int members = 0;
      for (String name = tokens.nextName(); name != null; name = tokens.nextName()) {
        JsonToken token = tokens.next();
        if (name.equals("secret") && token == JsonToken.VALUE_STRING) {
          found = tokens.text();
        }
        tokens.skip(token);
        members++;
      }
      return members == 1 ? found : null;
    }

    private Place place(JsonTokens tokens) {
      return new Place(file, tokens.line(), tokens.column());
    }

    void error(Place place, String message) {
      findings.add(Finding.error(place, "", message));
    }
  }
}
