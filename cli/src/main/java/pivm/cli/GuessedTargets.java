package pivm.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.orders.Manager;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;

/** Keeps a guessed command from acting on objects that don't match its noun. */
record GuessedTargets(CommandEnvironment shell, ParsedArguments parsed, CommandOptions options) {
  private record KnownGuest(int vmid, String name, GuestType type) {
    boolean isNamedBy(String word) {
      return word.equals(String.valueOf(vmid)) || word.equalsIgnoreCase(name);
    }
  }

  /**
   * @throws PivmException if an argument is of another kind than the noun
   */
  void check(String noun) throws IOException, InterruptedException {
    if (noun.equals("backup") && parsed.command().equals("volume delete")) {
      for (String volume : parsed.parameters()) {
        if (!new VolumeName(volume, "").isBackup()) {
          throw refusal(volume + " is not a backup", "To find a backup's name: pivm backup list");
        }
      }
    } else if (noun.matches("vm|ct") && !GuessedCommand.READING.contains(parsed.command())) {
      checkGuests(noun.equals("vm") ? GuestType.QEMU : GuestType.LXC);
    }
  }

  boolean hasGuest(String name) throws IOException, InterruptedException {
    return namesAll(known(List.of(name)), List.of(name));
  }

  /**
   * Tells what all of some words name in the cluster.
   *
   * @return {@code node}, {@code vm}, {@code ct}, {@code guest} for both of these, or nothing
   */
  String kindOf(List<String> words) {
    try (Manager manager = new CommandCall(shell.silent(), parsed).manager()) {
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);
      List<KnownGuest> named =
          seen.guests().values().stream()
              .map(one -> new KnownGuest(one.vmid(), one.name(), one.type()))
              .filter(one -> words.stream().anyMatch(one::isNamedBy))
              .toList();
      if (!namesAll(named, words)) {
        return named.isEmpty() && seen.nodes().keySet().containsAll(words) ? "node" : "";
      }
      return named.stream()
          .map(one -> one.type() == GuestType.QEMU ? "vm" : "ct")
          .reduce((one, other) -> one.equals(other) ? one : "guest")
          .orElse("");
    } catch (PivmException unconfigured) {
      return "";
    }
  }

  private void checkGuests(GuestType type) throws IOException, InterruptedException {
    List<String> words =
        IntStream.range(0, parsed.parameters().size())
            .filter(this::isGuest)
            .mapToObj(parsed.parameters()::get)
            .toList();
    List<KnownGuest> known = words.isEmpty() ? List.of() : known(words);
    for (String word : words) {
      List<GuestType> types =
          known.stream().filter(one -> one.isNamedBy(word)).map(KnownGuest::type).toList();
      if (!types.isEmpty() && !types.contains(type)) {
        throw refusal(
            word
                + (type == GuestType.QEMU
                    ? " is a container, not a VM"
                    : " is a VM, not a container"),
            "If you mean this guest: " + parsed.line());
      }
    }
  }

  private boolean isGuest(int at) {
    return options.label(at).contains("GUEST")
        || (parsed.command().equals("guest set") && !parsed.parameters().get(at).contains("="));
  }

  /**
   * Manifests can be edited without a cluster, so their entries count for the guests that it
   * doesn't list.
   */
  private List<KnownGuest> known(List<String> words) throws IOException, InterruptedException {
    var call = new CommandCall(shell.silent(), parsed);
    List<KnownGuest> known = new ArrayList<>();
    try (Manager manager = call.manager()) {
      manager
          .ask(new InventoryQuery.Listed())
          .forEach(one -> known.add(new KnownGuest(one.vmid(), one.name(), one.type())));
    } catch (PivmException | ProxmoxException unreachable) {
      List<KnownGuest> declared = declared(call);
      if (unreachable instanceof ProxmoxException && !namesAll(declared, words)) {
        throw unreachable;
      }
      return declared;
    }
    if (!namesAll(known, words)) {
      known.addAll(declared(call));
    }
    return known;
  }

  private static boolean namesAll(List<KnownGuest> known, List<String> words) {
    return words.stream().allMatch(word -> known.stream().anyMatch(one -> one.isNamedBy(word)));
  }

  private static List<KnownGuest> declared(CommandCall call) throws IOException {
    try {
      return call.declared().guests().stream()
          .map(one -> new KnownGuest(one.vmid(), Objects.toString(one.hostname(), ""), one.type()))
          .toList();
    } catch (PivmException unreadable) {
      // The command reports this if it needs the manifests.
      return List.of();
    }
  }

  private static PivmException refusal(String reason, String next) {
    return new PivmException(ExitCode.WRONG_USAGE, reason + ". Nothing was changed.", next);
  }
}
