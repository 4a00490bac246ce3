package pivm.engine.report;

import java.util.BitSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the parts of a line that people copy: commands, {@code export} lines, keys and addresses.
 * Where the end of a command isn't clear, a few words too many count as part of it.
 */
final class CommandSpans {

  private static final String PROGRAM =
      "(?:(?:/[\\w./-]*/|\\./)?(?:pivm|pve(?:um|sh|sm|sr|cm|am|node|ceph)|qm|qmrestore|pct|vzdump"
          + "|ha-manager|systemctl|journalctl|apt|apt-get|dpkg|ceph|zfs|zpool|ssh|ssh-[a-z0-9-]+"
          + "|scp|curl|chmod|chown|mkdir|rm|cp|mv|cd|sudo|growpart|resize2fs|xfs_growfs|ifreload"
          + "|age|age-keygen|sops|terraform|tofu|claude|codex|gemini|postconf|upsmon)"
          + "|git(?= (?:-C|add|branch|checkout|clone|commit|config|diff|fetch|init|log|merge|pull"
          + "|push|rebase|remote|reset|restore|revert|rm|show|stash|status|switch)\\b)"
          + "|export(?= \\w+=)|unset(?= [A-Z])|for \\w+ in(?= [^;]+; do )|[A-Z][A-Z_]+=\\S*) ";

  private static final Pattern START = Pattern.compile("(?<![^\\s(\"'`])" + PROGRAM);

  /** What may follow a semicolon within one command line. */
  private static final Pattern NEXT = Pattern.compile(" (?:do |done\\b|" + PROGRAM + ")");

  private static final Pattern ADDRESS = Pattern.compile("[a-z]+://\\S*[^\\s,]");

  /** Options that are to be added to a command: {@code --yes --confirm 9445c55f}. */
  private static final Pattern OPTIONS =
      Pattern.compile("(?<!\\S)--[a-z-]++(?: --[a-z-]++| [0-9a-f]{4,}\\b)++");

  private static final Pattern PLAIN_WORD = Pattern.compile("[a-z']+");

  /** Words with which a sentence goes on after a command. */
  private static final Set<String> PROSE =
      Set.of(
          ("a after again an and are as at because before but by can can't does doesn't first for"
                  + " from has if in instead is isn't of on once only or requires says shows so that the"
                  + " then there to until was when which while will with without would")
              .split(" "));

  /** The most plain words in a row within a command: {@code pveum user token remove}. */
  private static final int PLAIN_WORDS = 4;

  /** Returns the positions in the line at which it must not be broken. */
  static BitSet in(String text) {
    String line = text.replace(LineWrapper.TIE, ' ');
    var spans = new BitSet();
    Matcher start = START.matcher(line);
    for (int from = 0; from < line.length() && start.find(from); ) {
      int end = end(line, start.end());
      spans.set(start.start(), Math.max(end, start.end() - 1));
      from = Math.max(end, start.end());
    }
    ADDRESS.matcher(line).results().forEach(found -> spans.set(found.start(), found.end()));
    OPTIONS.matcher(line).results().forEach(found -> spans.set(found.start(), found.end()));
    return spans;
  }

  /** Returns the end of the command whose arguments begin at a position. */
  private static int end(String line, int from) {
    int end = from - 1;
    int plain = 0;
    boolean value = false;
    for (int at = from; at < line.length(); ) {
      int stop = wordEnd(line, at);
      String word = line.substring(at, stop);
      if (word.equals("#")) {
        return line.length();
      }
      String bare = word.replaceFirst("[,;.:)]+$", "");
      boolean prose = PROSE.contains(bare) && !line.startsWith(" --", stop) && !inLoop(line, at);
      if (word.startsWith("(") || prose) {
        return end;
      }
      plain = PLAIN_WORD.matcher(bare).matches() && !value ? plain + 1 : 0;
      end = plain <= PLAIN_WORDS && !word.isEmpty() ? stop - (word.length() - bare.length()) : end;
      boolean chained =
          word.endsWith(";") && NEXT.matcher(line).region(stop, line.length()).lookingAt();
      if (word.equals(".") || word.endsWith(":.") || word.endsWith("/.")) {
        end = stop;
      } else if (!bare.equals(word) && !chained) {
        return end;
      }
      plain = chained ? 0 : plain;
      value = word.startsWith("-");
      at = stop + 1;
    }
    return end;
  }

  /** True for the words {@code for} and {@code in} of a shell loop. */
  private static boolean inLoop(String line, int at) {
    int loop = line.lastIndexOf("; for ", at);
    return loop >= 0 && line.indexOf("; do ", loop) > at;
  }

  /** Returns the end of a shell word, in which quotes may enclose spaces. */
  private static int wordEnd(String line, int from) {
    int at = from;
    while (at < line.length() && line.charAt(at) != ' ') {
      char one = line.charAt(at);
      boolean apostrophe = one == '\'' && at > from && Character.isLetter(line.charAt(at - 1));
      int closing = (one == '\'' && !apostrophe) || one == '"' ? line.indexOf(one, at + 1) : -1;
      at = Math.max(one == '\\' ? at + 1 : at, closing) + 1;
    }
    return Math.min(at, line.length());
  }

  private CommandSpans() {}
}
