package pivm.engine.procedures.kit;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Identifies a kit's contents, apart from what changes without anybody changing anything. */
final class KitDigest {
  /**
   * The commit stands for the bundle, and for the agent's state, which has the time of each check.
   */
  private static final Set<String> SKIPPED_FILES =
      Set.of(KitFiles.SUMMARY, KitFiles.BUNDLE, KitFiles.STORE + "gitops.json");

  /** A secret looks different each time that it is encrypted. */
  private static final Set<String> SKIPPED_MEMBERS =
      Set.of("next-run", "last-run", "digest", "secret");

  private KitDigest() {}

  /** PIVM's key is among the contents, so the digest doesn't help to guess a password. */
  static String of(Kit kit) {
    TextDigest digest =
        new TextDigest()
            .add(JsonText.write(RecordCodec.COMMON.write(kit.summary()).without("written")));
    KitFiles files = kit.files();
    for (String name : files.below("")) {
      if (!SKIPPED_FILES.contains(name)) {
        digest
            .add(name + files.isExecutable(name))
            .add(
                name.startsWith(KitFiles.API) || name.equals(KitFiles.UNDECLARED)
                    ? sorted(files.json(name))
                    : new String(files.bytes(name), StandardCharsets.ISO_8859_1));
      }
    }
    return digest.hex(16);
  }

  /** Proxmox returns members, elements and lists of words in random order. */
  private static String sorted(Json json) {
    Stream<String> parts =
        switch (json) {
          case Json.Obj object ->
              object.members().entrySet().stream()
                  .filter(one -> !SKIPPED_MEMBERS.contains(one.getKey()))
                  .map(one -> one.getKey() + "=" + sorted(one.getValue()));
          case Json.Arr array -> array.elements().stream().map(KitDigest::sorted);
          default -> Stream.of(String.valueOf(json.asText()).split(","));
        };
    return parts.sorted().toList().toString();
  }
}
