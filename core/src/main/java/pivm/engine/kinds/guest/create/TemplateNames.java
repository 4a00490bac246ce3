package pivm.engine.kinds.guest.create;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.CloudImages;
import pivm.engine.kinds.image.ImagePlanner;
import pivm.engine.kinds.image.NamedImage;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredGuest.Power;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.proxmox.GuestType;

/**
 * Finds what a name in {@code template} means. The first of these that has the name and suits the
 * guest's type counts: a declared template, a declared image, another declared guest, an undeclared
 * template. So nobody can take over a declared name in Proxmox, or have a guest's data cloned by
 * naming it.
 */
public final class TemplateNames {
  private final DesiredState declared;
  private final DesiredImages images;
  private final boolean imagesKnown;
  private final Map<Integer, ObservedGuest> existing;
  private final Map<String, List<Source>> byName = new HashMap<>();

  /** Many entries share a name, and each answer looks at all names. */
  private final Map<List<Object>, Optional<String>> problems = new HashMap<>();

  /** What a name means. */
  public sealed interface Meaning {
    /** Returns a value for {@code template} that stands for the same kind of source. */
    default String sample() {
      return switch (this) {
        case Source source -> Integer.toString(source.vmid());
        case Image(NamedImage image) -> image.sample();
        case Unclear _, Unknown _ -> "";
      };
    }
  }

  /** A guest to clone. */
  public record Source(
      int vmid, GuestType type, @Nullable String node, boolean template, boolean declared)
      implements Meaning {
    private int rank() {
      return (declared ? 0 : 2) + (template ? 0 : 1);
    }
  }

  public record Image(NamedImage image) implements Meaning {}

  /** Several sources have the name. */
  public record Unclear(String reason) implements Meaning {}

  public record Unknown() implements Meaning {}

  /** Finds the file from which a new guest is created. */
  public interface Files {
    ImagePlanner.Newest newest(NamedImage image, @Nullable String node);
  }

  /**
   * @param images null if their manifest has errors; then only declared templates are found
   * @param existing the cluster's guests; empty if it hasn't been read
   */
  public TemplateNames(
      DesiredState declared, @Nullable DesiredImages images, Map<Integer, ObservedGuest> existing) {
    this.declared = declared;
    this.images = images == null ? DesiredImages.NONE : images;
    this.imagesKnown = images != null;
    this.existing = existing;
    declared.guests().stream().filter(one -> one.power() != Power.ABSENT).forEach(this::add);
    existing.values().stream()
        .filter(one -> declared.guest(one.vmid()) == null && one.template())
        .forEach(
            one -> add(one.name(), new Source(one.vmid(), one.type(), one.node(), true, false)));
  }

  private void add(DesiredGuest entry) {
    ObservedGuest guest = existing.get(entry.vmid());
    String name = entry.hostname() == null && guest != null ? guest.name() : entry.hostname();
    boolean template = entry.power() == Power.TEMPLATE || (guest != null && guest.template());
    if (name != null) {
      add(name, new Source(entry.vmid(), entry.type(), node(entry), template, true));
    }
  }

  private void add(String name, Source source) {
    byName.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new ArrayList<>()).add(source);
  }

  private @Nullable String node(DesiredGuest entry) {
    ObservedGuest guest = existing.get(entry.vmid());
    return guest == null ? entry.node() : guest.node();
  }

  /** True if some entry's {@code template} is a name that hasn't been looked up. */
  public static boolean areUsed(DesiredState declared) {
    return declared.guests().stream().anyMatch(one -> one.origin() instanceof Origin.Named);
  }

  /**
   * @param node the node of the guest that is made from it; null if that is open
   */
  public Meaning find(String name, GuestType type, @Nullable String node) {
    return find(name, type, node, _ -> true);
  }

  /** Returns the type of guest that a name suits; the usual one if it suits both, or neither. */
  public GuestType typeOf(String name, GuestType usual) {
    GuestType other = other(usual);
    return find(name, usual, null) instanceof Unknown
            && !(find(name, other, null) instanceof Unknown)
        ? other
        : usual;
  }

  private static GuestType other(GuestType type) {
    return type == GuestType.LXC ? GuestType.QEMU : GuestType.LXC;
  }

  /** A template is often named after its image, so a guest never means one of its own name. */
  private Meaning find(DesiredGuest entry, String name) {
    boolean own = name.equalsIgnoreCase(entry.hostname());
    return find(
        name,
        entry.type(),
        entry.node() == null ? node(entry) : entry.node(),
        one -> !own && one.vmid() != entry.vmid());
  }

  private Meaning find(
      String name, GuestType type, @Nullable String node, Predicate<Source> possible) {
    List<Source> sources =
        named(name).stream().filter(one -> one.type() == type).filter(possible).toList();
    int best = sources.stream().mapToInt(Source::rank).min().orElse(Integer.MAX_VALUE);
    if (best != 0 && !imagesKnown) {
      return new Unclear(
          "its template "
              + name
              + " may be an image, and their manifest has errors: pivm validate");
    }
    NamedImage image = best == 0 ? null : NamedImage.find(images, name, type);
    if (image != null) {
      return image.isAmbiguous()
          ? new Unclear(
              "both an ISO image and a disk image are called " + name + "; rename one of them")
          : new Image(image);
    }
    List<Source> first = sources.stream().filter(one -> one.rank() == best).toList();
    List<Source> near =
        first.stream().filter(one -> node != null && node.equals(one.node())).toList();
    if (first.size() == 1 || near.size() == 1) {
      return first.size() == 1 ? first.getFirst() : near.getFirst();
    }
    return first.isEmpty() ? new Unknown() : several(name, near.isEmpty() ? first : near);
  }

  private List<Source> named(String name) {
    return byName.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
  }

  private static Unclear several(String name, List<Source> sources) {
    return new Unclear(
        "several guests are called %s (%s); %swrite a VMID as its template"
            .formatted(
                name,
                sources.stream()
                    .sorted(Comparator.comparingInt(Source::vmid))
                    .map(one -> one.vmid() + (one.node() == null ? "" : " on " + one.node()))
                    .collect(Collectors.joining(", ")),
                sources.stream().map(Source::node).distinct().count() > 1
                    ? "set its node to one of theirs, or "
                    : ""));
  }

  /**
   * Returns the entries with what their names mean. An image stands for {@linkplain
   * NamedImage#sample a sample} of its files, so no guest may be created from these entries.
   */
  public DesiredState sketched() {
    return each(this::sketched);
  }

  private DesiredGuest sketched(DesiredGuest entry) {
    if (!(entry.origin() instanceof Origin.Named named) || named.lack() != null) {
      return entry;
    }
    return switch (find(entry, named.name())) {
      case Source source -> entry.from(new Origin.Clone(source.vmid(), named.linked()));
      case Image(NamedImage image) -> entry.from(Origin.ofVolume(image.sample()));
      case Unclear _, Unknown _ -> entry;
    };
  }

  /**
   * Returns the entries with what their names mean. The entries of guests that exist don't depend
   * on an image's version.
   *
   * @param created the entries whose guests will be created
   */
  public DesiredState resolved(Predicate<DesiredGuest> created, Files files) {
    return each(entry ->
        entry.origin() instanceof Origin.Named named && created.test(entry)
            ? entry.from(origin(entry, named, files))
            : sketched(entry));
  }

  /** Returns the declared images that some entries name. */
  public List<NamedImage> imagesOf(Predicate<DesiredGuest> wanted) {
    List<NamedImage> named = new ArrayList<>();
    for (DesiredGuest entry : declared.guests()) {
      if (entry.origin() instanceof Origin.Named origin
          && wanted.test(entry)
          && find(entry, origin.name()) instanceof Image(NamedImage image)
          && !named.contains(image)) {
        named.add(image);
      }
    }
    return named;
  }

  private DesiredState each(UnaryOperator<DesiredGuest> change) {
    return new DesiredState(declared.guests().stream().map(change).toList(), declared.promises());
  }

  private Origin origin(DesiredGuest entry, Origin.Named named, Files files) {
    return switch (find(entry, named.name())) {
      case Source source -> new Origin.Clone(source.vmid(), named.linked());
      case Image(NamedImage image) -> file(entry, named, files.newest(image, entry.node()));
      case Unclear(String reason) -> named.lacking(reason, false);
      case Unknown _ -> named.lacking(unknown(entry, named.name()), false);
    };
  }

  private static Origin file(DesiredGuest entry, Origin.Named named, ImagePlanner.Newest newest) {
    String volume = newest.volume();
    if (volume == null) {
      return named.lacking("its image " + named.name() + " " + newest.reason(), newest.unread());
    }
    if (volume.endsWith(".ova")) {
      return named.lacking(
          "its image %s is an archive; name the disk in it: %s/DISK.vmdk"
              .formatted(named.name(), volume),
          false);
    }
    List<String> open = DiskSetting.withoutSize(entry.type(), entry.settings());
    return open.isEmpty()
        ? Origin.ofVolume(volume)
        : named.lacking(open.getFirst() + DiskSetting.NO_SIZE, false);
  }

  private String unknown(DesiredGuest entry, String name) {
    String problem = problem(entry, name);
    return problem != null
        ? problem
        : "its template %s is neither a guest nor a declared image; %s"
            .formatted(
                name,
                CloudImages.names().contains(name)
                    ? "declare it: pivm images add "
                        + name
                        + (entry.type() == GuestType.QEMU ? " --vm" : "")
                    : "to list them: pivm guest list, pivm images list");
  }

  /** Returns why an unknown name is likely a mistake; null if nothing suggests so. */
  private @Nullable String problem(DesiredGuest entry, String name) {
    return problems
        .computeIfAbsent(
            List.of(name, entry.type()), _ -> Optional.ofNullable(problem(entry.type(), name)))
        .orElse(null);
  }

  private @Nullable String problem(GuestType type, String name) {
    String start = "its template " + name + " ";
    GuestType other = other(type);
    if (!(find(name, other, null) instanceof Unknown)) {
      return start
          + (other == GuestType.LXC ? "only suits containers" : "only suits VMs")
          + "; change its type or its template";
    }
    if (declared.guests().stream()
        .anyMatch(one -> one.power() == Power.ABSENT && name.equalsIgnoreCase(one.hostname()))) {
      return start + "is declared as absent; name another one";
    }
    for (ObservedGuest guest : existing.values()) {
      if (declared.guest(guest.vmid()) == null && guest.name().equalsIgnoreCase(name)) {
        return start
            + "is neither declared nor a template; to clone it anyway, write its VMID "
            + guest.vmid();
      }
    }
    var names = new TreeSet<String>();
    images.images().forEach(one -> names.add(one.os()));
    names.addAll(byName.keySet());
    names.removeIf(name::equalsIgnoreCase);
    String hint = NearestName.hint(name, names);
    return hint.isEmpty()
        ? null
        : start
            + "is neither a "
            + (existing.isEmpty() ? "declared " : "")
            + "guest nor a declared image"
            + hint;
  }

  /**
   * Returns warnings about names that look wrong. They aren't errors, since only the cluster can
   * tell whether it has such a guest, and whether the entry's guest still has to be created.
   */
  public List<Finding> doubts() {
    var seen = new TreeSet<String>();
    return declared.guests().stream()
        .filter(one -> one.power() != Power.ABSENT)
        .filter(one ->
            one.named() != null
                && seen.add(one.place().file() + one.type() + one.node() + one.named().name()))
        .flatMap(one ->
            Stream.ofNullable(doubt(one))
                .map(text ->
                    new Finding(
                        Finding.Severity.WARNING,
                        one.place(),
                        one.subject(),
                        text,
                        Address.guest(one.vmid()))))
        .toList();
  }

  private @Nullable String doubt(DesiredGuest entry) {
    String name = Objects.requireNonNull(entry.named()).name();
    return switch (find(entry, name)) {
      case Source _, Image _ -> null;
      case Unclear(String reason) -> reason;
      case Unknown _ -> problem(entry, name);
    };
  }
}
