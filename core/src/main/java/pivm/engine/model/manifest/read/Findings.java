package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.row.VmidText;
import pivm.engine.text.JsonTree;

/** Collects the errors and warnings for one file. */
public final class Findings implements VmidText.Listener {

  /** A section of the manifest's text, and the name that messages use for that section. */
  private record Part(int start, int end, String name) {}

  private static final int MOST = 100;

  private final SourceText source;
  private final List<Finding> found = new ArrayList<>();
  private final Set<String> seen = new HashSet<>();
  private final List<Part> parts = new ArrayList<>();
  private final Set<Integer> filled = new HashSet<>();
  private String subject = "";
  private String guest = "";
  private Address address = Address.NONE;
  private int errors;
  private int keptErrors;

  public Findings(SourceText source) {
    this.source = source;
  }

  public SourceText source() {
    return source;
  }

  /** Sets the subject of all findings that are added after this call. */
  public void setSubject(String newSubject) {
    setSubject(newSubject, newSubject, Address.NONE);
  }

  /** Variant for the entry of a known object. */
  public void setSubject(Subject object) {
    setSubject(object.text(), object.text(), object.address());
  }

  /**
   * Sets the subject of subsequent findings to one guest in a range.
   *
   * @param newGuest the subject of findings that only this guest has
   */
  void setSubject(String newSubject, String newGuest, Address newAddress) {
    address = newAddress;
    subject = newSubject;
    guest = newGuest;
  }

  /** Sets the subject for findings that concern a section of the text shared by several guests. */
  void within(int start, int end, String name) {
    parts.add(new Part(start, end, name));
  }

  private String subject(int offset) {
    if (filled.contains(offset)) {
      return guest;
    }
    for (Part part : parts.reversed()) {
      if (part.start <= offset && offset < part.end) {
        return part.name;
      }
    }
    return subject;
  }

  @Override
  public void filled(int offset) {
    filled.add(offset);
  }

  @Override
  public void error(int offset, String message) {
    errors++;
    if (!isFull()) {
      add(offset, finding(Finding.Severity.ERROR, offset, message));
    }
  }

  /**
   * Reports a value that isn't allowed: {@code health is a list; write ...}.
   *
   * @param what the value's name, or its role
   */
  public void wrong(JsonTree value, String what, String instead) {
    error(value.start(), what + " is " + value.describe() + "; " + instead);
  }

  public void warning(int offset, String message) {
    add(offset, finding(Finding.Severity.WARNING, offset, message));
  }

  /** Creates a finding without adding it to the collected findings. */
  public Finding finding(Finding.Severity severity, int offset, String message) {
    return new Finding(severity, source.place(offset), subject(offset), message, address);
  }

  /**
   * Adds a finding, unless it already exists. An error in the defaults would otherwise be repeated
   * for every entry.
   */
  public void add(Finding finding) {
    keep(finding, finding.message());
  }

  /** If a value differs for each guest of a range, only the finding for the first guest is kept. */
  private void add(int offset, Finding finding) {
    keep(finding, filled.contains(offset) ? finding.severity().toString() : finding.message());
  }

  private void keep(Finding finding, String key) {
    if (!isFull() && seen.add(finding.place() + key)) {
      found.add(finding);
      keptErrors += finding.isError() ? 1 : 0;
    }
  }

  /** True if the file has so many errors that further findings are dropped. */
  boolean isFull() {
    return keptErrors >= MOST;
  }

  /** The number of errors, including repeated ones. */
  int errors() {
    return errors;
  }

  /** Returns all findings sorted by their position in the text. */
  List<Finding> all() {
    if (found.isEmpty()) {
      return List.of();
    }
    List<Finding> all =
        found.stream()
            .sorted(
                Comparator.comparingInt((Finding finding) -> finding.place().line())
                    .thenComparingInt(finding -> finding.place().column()))
            .toList();
    if (!isFull()) {
      return all;
    }
    var more =
        Finding.error(
            all.getLast().place(),
            "",
            "only the first "
                + MOST
                + " errors of this file are shown; if it isn't a manifest, move it out of this folder");
    return Stream.concat(all.stream(), Stream.of(more)).toList();
  }
}
