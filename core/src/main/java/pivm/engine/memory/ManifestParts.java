package pivm.engine.memory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.manifest.row.VmidRange;
import pivm.engine.text.JsonParts;
import pivm.engine.text.JsonTree;

/** Compares and combines versions of a folder's texts, entry by entry. Each text is parsed once. */
public final class ManifestParts {
  private final Map<String, Version> byContent = new HashMap<>();

  /** Spares comparing a large text again for each of its entries. */
  private final IdentityHashMap<String, Version> byIdentity = new IdentityHashMap<>();

  /** Stands for all equal texts. */
  private static final class Version {
    private @Nullable JsonParts parsed;
  }

  /**
   * An entry, a profile, a field of one, or the like.
   *
   * @param path the names in {@link JsonParts}; empty for the whole file
   */
  public record Part(String file, List<String> path) {
    Part child(String name) {
      return new Part(file, Stream.concat(path.stream(), Stream.of(name)).toList());
    }

    boolean contains(Part other) {
      return file.equals(other.file)
          && other.path.size() >= path.size()
          && other.path.subList(0, path.size()).equals(path);
    }

    /** A guest's entry may be part of a range's. */
    private boolean overlaps(Part other) {
      VmidRange own = guests();
      VmidRange theirs = other.guests();
      return contains(other)
          || other.contains(this)
          || (own != null
              && theirs != null
              && (own.contains(theirs.first()) || theirs.contains(own.first())));
    }

    /** Returns the path without the name of the list of guests. */
    private List<String> inList() {
      return path.size() > 1 && path.getFirst().equals("guests")
          ? path.subList(1, path.size())
          : path;
    }

    /** Returns the guests in whose entry this is; null for any other part. */
    @Nullable VmidRange guests() {
      return path.isEmpty() || !file.startsWith(ResourceKinds.GUESTS.location().folder())
          ? null
          : VmidRange.of(new JsonTree.Text(0, 0, inList().getFirst()));
    }

    /** Returns the same guests; none for any other part. */
    public List<Integer> vmids() {
      VmidRange guests = guests();
      return guests == null ? List.of() : guests.vmids().boxed().toList();
    }

    boolean isGuestEntry() {
      return guests() != null && inList().size() == 1;
    }

    /** {@code 210}, {@code 210 memory}, {@code cluster/pools.json, pools web}. */
    public String words() {
      return guests() != null
          ? String.join(" ", inList())
          : path.isEmpty() ? file : file + ", " + String.join(" ", path);
    }
  }

  ManifestParts() {}

  @Nullable JsonParts at(Map<String, String> texts, Part part) {
    String text = texts.get(part.file());
    if (text == null) {
      return null;
    }
    Version version = version(text);
    if (version.parsed == null) {
      version.parsed = new JsonParts(text);
    }
    return version.parsed.at(part.path());
  }

  private Version version(String text) {
    return byIdentity.computeIfAbsent(
        text, _ -> byContent.computeIfAbsent(text, _ -> new Version()));
  }

  boolean has(Map<String, String> texts, Part part) {
    return at(texts, part) != null;
  }

  boolean differs(Part part, Map<String, String> one, Map<String, String> other) {
    String text = one.get(part.file());
    String otherText = other.get(part.file());
    if (text != null && otherText != null && version(text).equals(version(otherText))) {
      return false;
    }
    JsonParts first = at(one, part);
    JsonParts second = at(other, part);
    return (first == null || second == null)
        ? (first != null || second != null)
        : !first.isSameAs(second);
  }

  /** Returns the entries and other parts that differ. */
  List<Part> changed(Map<String, String> one, Map<String, String> other) {
    var files = new TreeSet<>(one.keySet());
    files.addAll(other.keySet());
    return files.stream()
        .map(file -> new Part(file, List.of()))
        .filter(file -> differs(file, one, other))
        // Any other file is only known while an entry names it.
        .filter(file -> isManifest(file.file()) || (has(one, file) && has(other, file)))
        .flatMap(file -> changed(file, one, other))
        .toList();
  }

  private Stream<Part> changed(Part part, Map<String, String> one, Map<String, String> other) {
    return isEntry(part, one)
            || !isManifest(part.file())
            || !isAlike(at(one, part), at(other, part))
        ? Stream.of(part)
        : split(part, one, other).stream().flatMap(inner -> changed(inner, one, other));
  }

  /** Returns the differing fields, and the entries that only one version has. */
  List<Part> smallestChanged(Map<String, String> one, Map<String, String> other) {
    return changed(one, other).stream().flatMap(part -> smallest(part, one, other)).toList();
  }

  Stream<Part> smallest(Part part, Map<String, String> earlier, Map<String, String> later) {
    List<Part> inner = split(part, earlier, later);
    return inner.isEmpty()
        ? Stream.of(part)
        : inner.stream().flatMap(one -> smallest(one, earlier, later));
  }

  /** Returns the entry that a part belongs to; its file if there is none. */
  Part entry(Part part, Map<String, String> texts) {
    return IntStream.rangeClosed(1, part.path().size())
        .mapToObj(length -> new Part(part.file(), part.path().subList(0, length)))
        .filter(one -> isEntry(one, texts))
        .findFirst()
        .orElse(new Part(part.file(), List.of()));
  }

  public static boolean isManifest(String file) {
    return ResourceKinds.ALL.stream().anyMatch(kind -> kind.path().equals(file))
        || file.matches(ResourceKinds.GUESTS.location().folder() + "/[^/]+\\.json");
  }

  private static boolean isAlike(@Nullable JsonParts one, @Nullable JsonParts other) {
    return one != null
        && other != null
        && one.isDivisible()
        && other.isDivisible()
        && (one.value() instanceof JsonTree.Arr) == (other.value() instanceof JsonTree.Arr);
  }

  private boolean isEntry(Part part, Map<String, String> texts) {
    if (part.path().isEmpty()) {
      return false;
    }
    List<String> above = part.path().subList(0, part.path().size() - 1);
    JsonParts parent = at(texts, new Part(part.file(), above));
    return part.path().equals(List.of("defaults"))
        || above.equals(List.of("profiles"))
        || (parent != null && parent.value() instanceof JsonTree.Arr);
  }

  /** Returns the differing parts within a part. An entry only comes and goes as a whole. */
  List<Part> split(Part part, Map<String, String> earlier, Map<String, String> later) {
    JsonParts was = at(earlier, part);
    JsonParts now = at(later, part);
    if (now == null
        || !isManifest(part.file())
        || (was == null ? isEntry(part, later) : !isAlike(was, now))) {
      return List.of();
    }
    var names = new LinkedHashSet<>(now.names());
    names.addAll(was == null ? List.of() : was.names());
    return names.stream().map(part::child).filter(one -> differs(one, earlier, later)).toList();
  }

  /** Returns the texts with some parts as another version has them. */
  Map<String, String> with(
      Map<String, String> texts, Map<String, String> other, Collection<Part> parts) {
    var result = new TreeMap<>(texts);
    Map<String, List<List<String>>> files =
        parts.stream()
            .collect(
                Collectors.groupingBy(
                    Part::file,
                    Collectors.mapping(Part::path, Collectors.toCollection(ArrayList::new))));
    files.forEach((file, paths) -> {
      var whole = new Part(file, List.of());
      JsonParts mine = at(texts, whole);
      String theirs = other.get(file);
      if (paths.contains(List.of())) {
        result.compute(file, (_, _) -> theirs);
      } else if (mine != null) {
        String merged = mine.with(at(other, whole), paths);
        result.put(
            file, theirs != null && onlySpacingDiffers(file, merged, theirs) ? theirs : merged);
      }
    });
    return result;
  }

  /**
   * Repeats an edit of a manifest in a text that somebody else has edited meanwhile.
   *
   * @param before the text that both have started from
   * @return null if both have touched the same entry
   */
  public static @Nullable String merged(String file, String before, String edited, String present) {
    var parts = new ManifestParts();
    List<Part> mine = parts.changed(Map.of(file, before), Map.of(file, edited));
    List<Part> theirs = parts.changed(Map.of(file, before), Map.of(file, present));
    boolean clash =
        mine.isEmpty() || mine.stream().anyMatch(one -> theirs.stream().anyMatch(one::overlaps));
    return clash ? null : parts.with(Map.of(file, present), Map.of(file, edited), mine).get(file);
  }

  /** Adding an entry to a list can change the line breaks and commas around it. */
  private boolean onlySpacingDiffers(String file, String one, String other) {
    return one.equals(other)
        || (changed(Map.of(file, one), Map.of(file, other)).isEmpty()
            && one.replaceAll("[\\s,]+", "").equals(other.replaceAll("[\\s,]+", "")));
  }
}
