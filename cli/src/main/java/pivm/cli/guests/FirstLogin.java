package pivm.cli.guests;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.answers.GuestDetails;
import pivm.engine.answers.GuestQuery;
import pivm.engine.answers.GuestQuery.Part;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.boot.Logins;
import pivm.engine.model.boot.SystemImage;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.orders.Manager;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.GuestType;
import pivm.proxmox.TimeSource;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Tells the user how to get into a guest that has just been created and started. */
record FirstLogin(CommandCall call, Manager manager, DesiredGuest entry) {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  void print(Instant began) throws InterruptedException {
    ObservedGuest guest = read().guest();
    String address = address(guest);
    if (call.output().json()) {
      call.output()
          .json(Json.object().put("vmid", entry.vmid()).putIfPresent("address", address).build());
      return;
    }
    String separator = call.output().terminal() && !new Prompt(call).present() ? "\n" : "";
    Duration took = Duration.between(began, TimeSource.system().now());
    call.output()
        .line(separator + entry.hostname() + " is running after " + SpelledTime.passed(took) + ".");
    call.output().line(advice(guest, address));
  }

  private GuestDetails read(Part... parts) throws InterruptedException {
    Inventory seen = manager.ask(InventoryQuery.of(List.of(entry.vmid())));
    return manager.ask(new GuestQuery(entry.vmid(), seen, parts));
  }

  private String advice(ObservedGuest guest, @Nullable String address) {
    boolean container = guest.type() == GuestType.LXC;
    String command = "pivm guest console " + entry.hostname();
    String console = container ? command : ConsoleCommand.link(call, guest).orElse(command);
    if (Logins.needConsole(entry) || OsType.isWindows(guest.value("ostype"))) {
      return (entry.origin() instanceof Origin.Iso
              ? "\nAnswer its installer on the console:\n"
              : "\n")
          + console;
    }
    String user = container ? "root" : hasFile(guest, FileRole.USER) ? null : guest.value("ciuser");
    Optional<String> doubt = sshDoubt(guest);
    if (address == null && !reportsAddress(guest)) {
      String mac =
          NetworkCard.of(guest.config()).stream()
              .flatMap(card -> Stream.ofNullable(card.mac()))
              .findFirst()
              .map(one -> "for " + one + " ")
              .orElse("");
      return "Without a guest agent, it doesn't report its address. Look "
          + mac
          + "in your DHCP server, or on its console:\n"
          + console
          + (user == null ? "" : "\nThen: ssh " + user + "@ADDRESS")
          + doubt.map(one -> "\n" + one + ".").orElse("");
    }
    String login = "ssh " + Objects.requireNonNullElse(user, "USER") + "@";
    return (address == null
            ? "It has no IP address yet. To check again: pivm guest show "
                + entry.vmid()
                + "\nThen: "
                + login
                + "ADDRESS"
            : "\n" + login + address)
        + doubt.map(one -> "\n" + one + ". Its console:\n" + console).orElse("");
  }

  /** Returns why ssh may not let the user in. */
  private Optional<String> sshDoubt(ObservedGuest guest) {
    if (entry.origin() instanceof Origin.ContainerTemplate(String volume)
        && entry.setup() == null) {
      if (SystemImage.of(volume).mayLackSsh()) {
        return Optional.of("Its image may have no ssh server");
      }
      if (!entry.creation().containsKey("ssh-public-keys")) {
        return Optional.of("Most images refuse root's password over ssh");
      }
    }
    if (entry.origin() instanceof Origin.DiskImage(String volume)
        && !SystemImage.of(volume).needsCloudInit()) {
      return Optional.of("This login only works if its image has cloud-init");
    }
    boolean onlyPassword =
        guest.value("cipassword") != null
            && guest.value("sshkeys") == null
            && guest.value("cicustom") == null;
    return onlyPassword ? Optional.of("Most images refuse passwords over ssh") : Optional.empty();
  }

  private static boolean hasFile(ObservedGuest guest, FileRole role) {
    return role.volumeIn(guest.value(role.key())) != null;
  }

  private boolean reportsAddress(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return guest.type() == GuestType.LXC
        || (config != null && GuestAgent.on(config) && !(entry.origin() instanceof Origin.Iso));
  }

  /** Returns its first card's static address, or waits for one if the guest can report it. */
  private @Nullable String address(ObservedGuest guest) throws InterruptedException {
    String fixed = staticAddress(guest);
    if (fixed != null) {
      return fixed;
    }

    Instant end = TimeSource.system().now().plus(TIMEOUT);
    while (reportsAddress(guest) && TimeSource.system().now().isBefore(end)) {
      List<String> addresses = read(Part.ADDRESSES).addresses();
      if (!addresses.isEmpty()) {
        return addresses.getFirst();
      }
      TimeSource.system().sleep(Duration.ofSeconds(2));
    }
    return null;
  }

  private static @Nullable String staticAddress(ObservedGuest guest) {
    return hasFile(guest, FileRole.NETWORK)
        ? null
        : NetworkCard.of(guest.config()).stream()
            .limit(1)
            .filter(card -> !card.automatic().contains("ip"))
            .flatMap(card -> card.networks().stream())
            .map(one -> Subnet.shortened(one.address()))
            .findFirst()
            .orElse(null);
  }
}
