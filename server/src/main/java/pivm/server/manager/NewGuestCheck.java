package pivm.server.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.PrintableText;
import pivm.server.service.EntryEditRequest;

/**
 * Checks each value that was typed for a new guest on its own, because one wrong value in an entry
 * can hide the others.
 */
final class NewGuestCheck {
  private static final Pattern TYPED =
      Pattern.compile(
          "(hostname|memory|cores|storage|net0|ssh_keys|cloud_init[.](ipconfig0|sshkeys))=");
  private static final Pattern CHOSEN = Pattern.compile("(type|template)=");
  private static final int LOWEST_VMID = 100;

  /** Returns a sentence for each wrong value. */
  static List<String> problems(
      EntryEditRequest request, PlanningResult known, AccessRights rights) {
    List<String> problems = new ArrayList<>();
    int vmid = request.vmid();
    if (vmid < LOWEST_VMID) {
      problems.add("The VMID must be a number from 100 to 999999999.");
    } else if (ProposalApi.mayCreate(rights, vmid)
        && (known.inventory().guest(vmid) != null || known.desired().guest(vmid) != null)) {
      problems.add("VMID " + vmid + " is taken.");
    }
    List<String> chosen =
        request.fields().stream().filter(one -> CHOSEN.matcher(one).lookingAt()).toList();
    // These come from the fields that are left out here.
    List<String> expected = faults(chosen);
    for (String field : request.fields()) {
      // A manifest would also take no size, or the name of an existing volume.
      if (field.startsWith("storage=") && !Size.isSize(field.substring(field.indexOf(':') + 1))) {
        problems.add(
            "The disk's size is '"
                + field.substring(field.indexOf(':') + 1)
                + "'; use a number of GiB.");
      } else if (TYPED.matcher(field).lookingAt()) {
        faults(Stream.concat(chosen.stream(), Stream.of(field)).toList()).stream()
            .filter(one -> !expected.contains(one))
            .map(PrintableText::ended)
            .forEach(problems::add);
      }
    }
    return problems;
  }

  private static List<String> faults(List<String> fields) {
    try {
      EntryFields.requireAbsolute(fields);
      String text = EntryFields.set("[{\"vmid\": " + LOWEST_VMID + "}]", LOWEST_VMID, fields);
      return ManifestReader.faults(ManifestReader.read("", text), ManifestReader.read("", "[]"))
          .stream()
          .map(Finding::message)
          .toList();
    } catch (IllegalArgumentException wrong) {
      return List.of(String.valueOf(wrong.getMessage()));
    }
  }

  private NewGuestCheck() {}
}
