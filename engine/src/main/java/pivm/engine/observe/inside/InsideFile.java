package pivm.engine.observe.inside;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell.Command;
import pivm.engine.text.PackagedText;
import pivm.proxmox.GuestType;

/**
 * One file in guests, through {@code file.sh}. A guest only supplies numbers and bytes: no name,
 * and no more bytes than it has announced.
 *
 * @param path absolute
 * @param name the file that is meant if the path is a folder; empty if it mustn't be one
 */
public record InsideFile(GuestShell shell, String path, String name) {
  /** The checksum of a file that doesn't exist. */
  public static final String NONE = "none";

  private static final Pattern FACTS =
      Pattern.compile("(\\d{1,18}) (\\d{1,10}) (\\d{1,10}) ([0-7]{1,4}) ([0-9a-f]{64})\n");

  /** Half of what an agent keeps of a command's output. */
  private static final int MIBS_AT_ONCE = 8;

  /** The script reads the whole file for its checksum. */
  private static final Duration FOR_FACTS = Duration.ofMinutes(10);

  private static final int KEPT_ERRORS = 4096;

  /**
   * @param checksum SHA-256, in hexadecimal
   */
  public record Facts(long size, long user, long group, int mode, String checksum) {}

  /**
   * Returns null if there is no such file.
   *
   * @throws IOException with a fragment that may hold the guest's own words
   */
  public @Nullable Facts facts(GuestLocation guest) throws IOException, InterruptedException {
    GuestShell.Result result = shell.run(guest, command(FOR_FACTS, "facts"));
    check(result.exitCode(), result.errors());
    if (result.output().isEmpty()) {
      return null;
    }
    Matcher found = FACTS.matcher(result.output());
    if (!found.matches()) {
      throw new IOException("its answer can't be read");
    }
    return new Facts(
        Long.parseLong(found.group(1)),
        Long.parseLong(found.group(2)),
        Long.parseLong(found.group(3)),
        Integer.parseInt(found.group(4), 8),
        found.group(5));
  }

  /**
   * Passes the content on.
   *
   * @throws IOException also if what was passed on doesn't match the facts
   */
  public void read(GuestLocation guest, Facts facts, OutputStream to)
      throws IOException, InterruptedException {
    MessageDigest digest = TextDigest.sha256();
    var announced = new Announced(new DigestOutputStream(to, digest), facts.size());
    if (guest.type() == GuestType.LXC) {
      read(guest, command(null, "read", facts.size()), announced);
    } else {
      for (long first = 0; announced.left > 0; first += MIBS_AT_ONCE) {
        long before = announced.left;
        read(guest, command(null, "read", before, first, MIBS_AT_ONCE), announced);
        if (before - announced.left < MIBS_AT_ONCE << 20) {
          break;
        }
      }
    }
    if (announced.left > 0 || !HexFormat.of().formatHex(digest.digest()).equals(facts.checksum())) {
      throw new IOException("the checksum differs; " + path + " may have changed meanwhile");
    }
  }

  private void read(GuestLocation guest, Command command, OutputStream to)
      throws IOException, InterruptedException {
    var errors = new KeptBytes(KEPT_ERRORS);
    int code = shell.stream(guest, command, null, to, errors).exitCode();
    check(code, errors.text());
  }

  /**
   * Returns the command that replaces the file with its input, in one step.
   *
   * @param mode that of a new file; an existing one keeps its owner and mode
   * @param expected the checksums of which the present file must have one
   */
  public List<String> writing(String checksum, int mode, Collection<String> expected) {
    return command(
            null,
            "write",
            checksum,
            Integer.toOctalString(mode),
            expected.stream()
                .map(one -> one.substring(0, Math.min(12, one.length())))
                .distinct()
                .collect(Collectors.joining(",")))
        .words();
  }

  private Command command(@Nullable Duration limit, String verb, Object... more) {
    return Command.script(
        "pivm-file",
        PackagedText.of(InsideFile.class, "file.sh"),
        limit,
        Stream.concat(Stream.of(verb, path, name), Stream.of(more).map(Object::toString))
            .toArray(String[]::new));
  }

  private static void check(int code, String errors) throws IOException {
    if (code != 0) {
      String last = GuestShell.lastLine(errors);
      throw new IOException(
          last.isEmpty() ? "exit code " + code : last.substring(0, Math.min(last.length(), 300)));
    }
  }

  private static final class Announced extends FilterOutputStream {
    private volatile long left;

    Announced(OutputStream to, long size) {
      super(to);
      this.left = size;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) throws IOException {
      if (length > left) {
        throw new IOException("it sends more than the file's size");
      }
      left -= length;
      out.write(bytes, from, length);
    }
  }
}
