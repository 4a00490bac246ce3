package pivm.engine.orders.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.GuestCommand;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.inside.InsideFile;
import pivm.engine.orders.edit.FileDiffs;
import pivm.engine.orders.edit.LineDiff;
import pivm.engine.plan.ClusterSession;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledNumbers;

/**
 * Compares a file of this machine with its counterparts in guests, and makes the request that
 * writes it. That request only replaces what the comparison has seen.
 *
 * @param path absolute, of a file or a folder in the guests
 */
public record FileDelivery(
    SortedSet<Integer> vmids, Inventory seen, Path source, String path, boolean snapshot)
    implements Query<FileDelivery.Prepared> {

  static final int LARGEST_SHOWN = 256 << 10;
  private static final int MOST_LINES = 200;

  /**
   * @param summary a fragment; like the lines, it may hold the guest's words
   * @param lines each with {@code -} or {@code +}
   */
  public record Difference(String summary, List<String> lines) {}

  /**
   * @param checksum of the present file; null if it couldn't be read
   */
  public record Compared(ObservedGuest guest, @Nullable String checksum, Difference difference) {}

  /**
   * @param request for the guests that don't have the content yet; null if all have it
   */
  public record Prepared(List<Compared> guests, Request.@Nullable Act request) {}

  /**
   * @param text null if it isn't shown
   */
  private record Content(long size, String checksum, int mode, @Nullable String text) {}

  @Override
  public Prepared answer(ClusterSession cluster, Visibility viewer) {
    InsideAccess.needPerson(cluster);
    Content own = read(FileDiffs.isForPerson(cluster.caller().actor(), cluster));
    String name = String.valueOf(source.getFileName());
    var files = new InsideFile(cluster.connection().guests(cluster.time()), path, name);
    List<Compared> all =
        ParallelReads.mapSlow(
            InsideAccess.guests(vmids, seen), guest -> compare(files, guest, own));
    List<Compared> differing =
        all.stream().filter(one -> !own.checksum().equals(one.checksum())).toList();
    if (differing.isEmpty()) {
      return new Prepared(all, null);
    }
    List<String> expected =
        differing.stream().flatMap(one -> Stream.ofNullable(one.checksum())).toList();
    var command =
        new GuestCommand(
            files.writing(own.checksum(), own.mode(), expected),
            null,
            source.toString(),
            "copy " + name + " to " + path);
    return new Prepared(
        all,
        new Request.Act(
            differing.stream()
                .map(one -> one.guest().vmid())
                .collect(Collectors.toCollection(TreeSet::new)),
            new GuestActionPlanner.Exec(command, snapshot, null)));
  }

  private Content read(boolean shown) {
    if (!Files.isRegularFile(source)) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          Files.exists(source)
              ? source + " is no ordinary file; PIVM copies one file at a time."
              : "There is no file " + source + ".");
    }
    MessageDigest digest = TextDigest.sha256();
    try (InputStream in = new DigestInputStream(Files.newInputStream(source), digest)) {
      byte[] head = in.readNBytes(LARGEST_SHOWN);
      long rest = in.transferTo(OutputStream.nullOutputStream());
      return new Content(
          head.length + rest,
          HexFormat.of().formatHex(digest.digest()),
          (int) Files.getAttribute(source, "unix:mode") & 0777,
          shown && rest == 0 ? text(head) : null);
    } catch (IOException unreadable) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          unreadable,
          source + " can't be read: " + SafeFile.why(unreadable) + ".");
    }
  }

  private Compared compare(InsideFile files, ObservedGuest guest, Content own) {
    String obstacle = InsideAccess.obstacle(guest, seen);
    try {
      if (obstacle != null) {
        throw new IOException(obstacle);
      }
      InsideFile.Facts facts = files.facts(GuestLocation.of(guest));
      String size = SpelledNumbers.size(own.size());
      if (facts == null) {
        String summary = "a new file of %s, for root, with the mode %o".formatted(size, own.mode());
        return new Compared(guest, InsideFile.NONE, new Difference(summary, List.of()));
      }
      if (facts.checksum().equals(own.checksum())) {
        return new Compared(
            guest, facts.checksum(), new Difference("has this content already", List.of()));
      }
      List<String> lines = own.text() == null ? List.of() : lines(files, guest, facts, own.text());
      String summary =
          lines.isEmpty()
              ? "differs: " + SpelledNumbers.size(facts.size()) + " → " + size
              : "differs";
      return new Compared(guest, facts.checksum(), new Difference(summary, lines));
    } catch (IOException unread) {
      return unread(guest, String.valueOf(unread.getMessage()));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return unread(guest, "interrupted");
    }
  }

  private static Compared unread(ObservedGuest guest, String reason) {
    return new Compared(guest, null, new Difference("can't be compared: " + reason, List.of()));
  }

  /** A carriage return stays in its line, so that changed line ends show. */
  static List<String> lines(
      InsideFile file, ObservedGuest guest, InsideFile.Facts facts, String after)
      throws IOException, InterruptedException {
    if (facts.size() > LARGEST_SHOWN) {
      return List.of();
    }
    var present = new ByteArrayOutputStream();
    file.read(GuestLocation.of(guest), facts, present);
    String before = text(present.toByteArray());
    if (before == null) {
      return List.of();
    }
    List<String> all = LineDiff.of(List.of(before.split("\n")), List.of(after.split("\n")));
    return all.size() <= MOST_LINES
        ? all
        : Stream.concat(
                all.stream().limit(MOST_LINES),
                Stream.of("… and " + (all.size() - MOST_LINES) + " more"))
            .toList();
  }

  /** Returns null for binary content. */
  static @Nullable String text(byte[] content) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      return text.indexOf(0) < 0 ? text : null;
    } catch (CharacterCodingException binary) {
      return null;
    }
  }
}
