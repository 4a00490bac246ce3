package pivm.engine.answers;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inside.Barrier;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.InsideReader;
import pivm.engine.observe.inside.LogReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.rails.Actor;
import pivm.engine.report.OthersText;
import pivm.engine.report.PrintableText;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.json.ReadValues;

/**
 * The end of a log in a guest. An assistant only gets it once a person has allowed that, and with
 * secrets masked.
 *
 * @param lines the oldest first, in other people's words, but printable
 * @param notes PIVM's own sentences on what was read
 */
public record GuestLog(List<String> lines, List<String> notes) {
  /** The document with the assistants' rules, and its member that allows them logs. */
  public static final String RULES = "assistant";

  public static final String CONSENT = "guestLogs";

  public static final int MOST_LINES = 5000;

  /** True if a person has allowed assistants to read logs in guests. */
  public static final Query.Brief<Boolean> ALLOWED =
      (cluster, _) -> cluster.context().store().read(RULES).asObject().flag(CONSENT);

  /**
   * @param unit a service, a Docker container or a program; empty for the whole system
   * @param find lines must contain one of these words, which {@code |} separates; empty for all
   */
  public record Of(Inventory seen, int vmid, String unit, Duration since, String find, int limit)
      implements Query<GuestLog> {

    /**
     * @throws PivmException if the viewer may not read it, or it can't be read. The message has
     *     none of the log's text
     */
    @Override
    public GuestLog answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
      ObservedGuest guest =
          NamedGuest.existing(
              viewer.seesGuest(vmid) ? seen.guest(vmid) : null, vmid, cluster.connection().place());
      boolean assistant = cluster.caller().actor() instanceof Actor.Assistant;
      check(cluster, viewer, guest, assistant);
      LogReader.Excerpt read = read(cluster, guest);
      List<String> all =
          assistant
              ? SecretText.masked(String.join("\n", read.lines())).lines().toList()
              : read.lines();
      // The masked lines are searched, so that a search tells nothing about a secret.
      List<String> words =
          Stream.of(find.toLowerCase(Locale.ROOT).split("\\|"))
              .map(String::strip)
              .filter(word -> !word.isEmpty())
              .toList();
      List<String> found =
          all.stream()
              .filter(line ->
                  words.isEmpty()
                      || words.stream().anyMatch(line.toLowerCase(Locale.ROOT)::contains))
              .toList();
      List<String> notes = new ArrayList<>();
      String period = " of this period, from " + read.source();
      notes.add(
          found.size() > limit
              ? "The last " + CountedNouns.of(limit, "line") + period + "; there are more."
              : CountedNouns.of(found.size(), "line") + period + ".");
      if (!words.isEmpty() && all.size() >= MOST_LINES) {
        notes.add("Only the last " + MOST_LINES + " lines were searched.");
      }
      if (read.cut()) {
        notes.add("The answer was too long, so its newest lines are missing; ask for fewer.");
      }
      List<String> shown = found.subList(Math.max(0, found.size() - limit), found.size());
      shown.forEach(line -> ReadValues.report(OthersText.WHOLE_LINE, line));
      return new GuestLog(shown, notes);
    }

    private void check(
        ClusterSession cluster, Visibility viewer, ObservedGuest guest, boolean assistant) {
      if (!unit.matches("(\\w[\\w@.:\\\\-]{0,199})?")) {
        throw new PivmException(
            ExitCode.WRONG_USAGE,
            "A unit is a name such as nginx, postgresql@17-main or docker:web.");
      }
      if (since.toSeconds() < 1) {
        throw new PivmException(
            ExitCode.WRONG_USAGE, "The period is empty, because it begins in the future.");
      }
      String lack = viewer.lacksToEnter(guest);
      if (lack != null) {
        throw new PivmException(ExitCode.NOT_PERMITTED, "Its logs can't be read: " + lack + ".");
      }
      if (assistant && !ALLOWED.answer(cluster, viewer)) {
        throw new PivmException(
            ExitCode.NOT_PERMITTED,
            "Assistants may not read the logs in guests, which can hold private data. A look at the guest names the causes that PIVM recognises in them.",
            "To allow it, the user runs in their own shell: pivm assistant allow --guest-logs");
      }
      if (!guest.running()) {
        throw new PivmException(
            ExitCode.FAILED,
            guest.subject() + " doesn't run, so its logs can't be read.",
            "To see why: pivm guest look " + vmid);
      }
    }

    private LogReader.Excerpt read(ClusterSession cluster, ObservedGuest guest)
        throws InterruptedException {
      try {
        return new LogReader(cluster.connection().guests(cluster.time()))
            .read(
                new GuestLocation(guest.type(), vmid, guest.node()),
                unit,
                since,
                find.isBlank() ? limit + 1 : MOST_LINES);
      } catch (LogReader.NoSuchLog missing) {
        throw new PivmException(
            ExitCode.FAILED,
            missing,
            guest.subject()
                + (unit.isEmpty()
                    ? " keeps no system log."
                    : " has no service, Docker container or log called "
                        + PrintableText.line(unit)
                        + "."),
            "To see what runs in it: pivm guest look " + vmid);
      } catch (IOException failed) {
        Barrier barrier = InsideReader.barrier(failed);
        throw new PivmException(
            ExitCode.FAILED,
            Stream.concat(
                    Stream.of(
                        "The logs of "
                            + guest.subject()
                            + " can't be read: "
                            + InsideReader.reason(failed)
                            + "."),
                    Stream.ofNullable(barrier)
                        .map(one -> LookQuery.remedy(cluster, seen, guest, one)))
                .toList(),
            failed);
      }
    }
  }
}
