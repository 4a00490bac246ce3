package pivm.engine.orders.edit;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.report.PrintableText;

/**
 * Checks each value that was typed for a new guest on its own, because one wrong value in an entry
 * can hide the others.
 */
public final class NewGuestValues {
  private static final Pattern TYPED =
      Pattern.compile(
          "(hostname|memory|cores|net0|cloud_init[.](ipconfig0|sshkeys))=|storage=.*:|ssh_keys=(?!from:)");
  private static final Pattern CHOSEN = Pattern.compile("(type|template)=");
  private static final int ANY_VMID = 100;

  /**
   * Returns a sentence for each wrong value.
   *
   * @param fields with the guest's type and template
   */
  public static List<String> problems(List<String> fields) {
    List<String> chosen = fields.stream().filter(one -> CHOSEN.matcher(one).lookingAt()).toList();
    // These come from the fields that are left out here.
    List<String> expected = faults(chosen);
    return fields.stream()
        .filter(field -> TYPED.matcher(field).lookingAt())
        .flatMap(
            field -> faults(Stream.concat(chosen.stream(), Stream.of(field)).toList()).stream())
        .filter(one -> !expected.contains(one))
        .map(PrintableText::ended)
        .toList();
  }

  private static List<String> faults(List<String> fields) {
    try {
      EntryFields.requireAbsolute(fields);
      String text = EntryFields.set("[{\"vmid\": " + ANY_VMID + "}]", ANY_VMID, fields);
      return ManifestReader.faults(ManifestReader.read("", text), ManifestReader.read("", "[]"))
          .stream()
          .map(Finding::message)
          .toList();
    } catch (IllegalArgumentException wrong) {
      return List.of(String.valueOf(wrong.getMessage()));
    }
  }

  private NewGuestValues() {}
}
