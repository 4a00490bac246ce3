package pivm.cli.guests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.rails.Actor;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKeys;

/** Completes typed fields with what qm and pct take for granted. */
final class TypedFields {
  private static final String KEY_FIELD = "(ssh_keys|(options|cloud_init)\\.sshkeys)=\\S+";
  private static final String PUBLIC_KEY = "(ssh|ecdsa|sk)-\\S+ AAAA.*";

  private TypedFields() {}

  /** Replaces the path of a person's file with its contents, if those are only public SSH keys. */
  static String withKeys(CommandCall call, String field) {
    if (!field.matches(KEY_FIELD) || !(Actors.of(call.shell()) instanceof Actor.Human)) {
      return field;
    }
    String[] sides = field.split("=", 2);
    Path file = call.shell().directory().resolve(sides[1]);
    if (!Files.isRegularFile(file)) {
      return field;
    }
    try {
      List<String> keys =
          SafeFile.readWithoutMark(file)
              .lines()
              .map(String::strip)
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .toList();
      return !keys.isEmpty() && keys.stream().allMatch(line -> line.matches(PUBLIC_KEY))
          ? sides[0] + "=" + String.join("\n", keys)
          : field;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(file + " can't be read", unreadable);
    }
  }

  /** Adds a new guest's type if its fields only fit one, and nothing else gives it a type. */
  static List<String> withType(Workspace workspace, List<String> fields) throws IOException {
    List<GuestType> types =
        Stream.of(GuestType.values())
            .filter(type -> fields.stream().allMatch(field -> fits(type, field)))
            .toList();
    if (types.size() != 1
        || fields.stream().anyMatch(field -> field.matches("(type|profiles?)=.*"))
        || GuestManifests.of(workspace).defaults().declared().containsKey("type")) {
      return fields;
    }
    return Stream.concat(Stream.of("type=" + types.getFirst().manifestName()), fields.stream())
        .toList();
  }

  private static boolean fits(GuestType type, String field) {
    if (field.matches("template=.*:(vztmpl|iso|import)/.*")) {
      return field.contains(":vztmpl/") == (type == GuestType.LXC);
    }
    return !field.startsWith("options.")
        || GuestKeys.of(type).find(field.split("[.=]", 3)[1]) != null;
  }
}
