package pivm.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import pivm.cli.objects.ObjectEditCommand;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.EntryFields;

/**
 * Suggests declared guests and field names for shell completion. The suggestions come from the
 * manifests, because querying the cluster would take too long.
 */
record CompletionCandidates(CommandCall call) {

  /**
   * Returns the candidates for the last word of a line.
   *
   * @param line the text after {@code pivm}; ends with a space at the start of a new word
   */
  SortedSet<String> of(String line) throws IOException {
    List<String> words = new ArrayList<>(Arrays.asList(line.split(" ", -1)));
    String typed = words.removeLast();
    words.removeIf(String::isEmpty);
    var fitting = new TreeSet<String>();
    for (String candidate : all(words)) {
      if (candidate.startsWith(typed)) {
        fitting.add(upToDot(candidate, typed.length()));
      }
    }
    return fitting;
  }

  /**
   * Offers only the prefix {@code options.} until the user has typed the dot, and then offers the
   * individual options.
   */
  private static String upToDot(String candidate, int typed) {
    int dot = candidate.endsWith("=") ? candidate.indexOf('.') : -1;
    return dot < typed ? candidate : candidate.substring(0, dot + 1);
  }

  private List<String> all(List<String> words) throws IOException {
    CommandEntry entry = words.isEmpty() ? null : new CommandCatalogue().find(words);
    if (entry == null) {
      return List.of();
    }
    CommandSpec spec = CommandSpec.create();
    CommandOptions options = CommandOptions.of(entry.command().get(), spec);
    int name = entry.name().split(" ").length;
    Integer index = index(spec, words.subList(name, words.size()));
    if (index == null) {
      return List.of();
    }
    String label = options.label(index);
    List<String> all = new ArrayList<>();
    if (label.equals("FIELD=VALUE") && entry.command().get() instanceof ObjectEditCommand edit) {
      edit.kind().format().fields().names().forEach(field -> all.add(field + "="));
    } else if (label.equals("FIELD=VALUE")) {
      EntryFields.names().forEach(field -> all.add(field + "="));
    } else if (label.equals("[FIELD]")) {
      all.addAll(EntryFields.names());
    } else if (label.equals("VMID") || label.contains("GUEST")) {
      guests(all, label.contains("GUEST"));
    }
    if (label.contains("GUEST|KIND")) {
      Stream.concat(
              ResourceKinds.planned().stream().map(ResourceKind::word),
              ClusterCollections.FAMILIES.stream().map(Family::word))
          .distinct()
          .forEach(all::add);
    }
    return List.copyOf(all);
  }

  /** Returns the position of the parameter being typed; null if it is the value of an option. */
  private static @Nullable Integer index(CommandSpec spec, List<String> words) {
    int parameters = 0;
    boolean value = false;
    for (String word : words) {
      OptionSpec option = spec.findOption(word);
      // Bash splits "memory=2048" and "--to=before" into three words.
      boolean assigned = word.equals("=");
      if (!value && !assigned && !word.startsWith("-")) {
        parameters++;
      }
      value = assigned || (option != null && option.arity().max() > 0);
    }
    return value ? null : parameters;
  }

  /** Omits names with special characters, which the shell could interpret. */
  private void guests(List<String> all, boolean names) throws IOException {
    for (DesiredGuest guest :
        GuestManifests.of(call.workspace())
            .read(NewerKeys.remembered(call.workspace()))
            .value()
            .guests()) {
      all.add(String.valueOf(guest.vmid()));
      String name = guest.hostname();
      if (names && name != null && name.matches("[A-Za-z0-9.-]+")) {
        all.add(name);
      }
    }
  }
}
