package pivm.engine.kinds.datacenter.system;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.proxmox.schema.ValueKind;

/**
 * The properties of a dataset as fields. Each value has one spelling, whichever of those in
 * zfsprops(7) a manifest or {@code zfs get -p} uses (OpenZFS, module/zcommon/zfs_prop.c).
 */
final class ZfsProperties {
  static final String MOUNTPOINT = "mountpoint";
  static final String USER = "user_properties";

  /** These aren't inherited, and are unset by the value {@code none}. */
  static final List<String> LIMITS = List.of("quota", "refquota", "reservation", "refreservation");

  /** A mount's options show in these, as a value whose source is {@code temporary}. */
  static final List<String> MOUNT_OPTIONS =
      List.of("atime", "relatime", "devices", "exec", "readonly", "setuid");

  private static final String UNITS = "KMGTPE";
  private static final Pattern SIZE =
      Pattern.compile("(?i)(\\d{1,20}(?:\\.\\d{1,20})?) ?(?:([KMGTPE])(?:i?B)?|B)?");
  private static final Map<String, String> ALIASES =
      Map.of(
          "compression=gzip-6", "gzip",
          "compression=zstd-fast-1", "zstd-fast",
          "acltype=posixacl", "posix",
          "acltype=noacl", "off",
          "acltype=disabled", "off",
          "aclinherit=secure", "restricted",
          // One value since OpenZFS 2.3, which prints it as "on".
          "xattr=on", "sa");

  private ZfsProperties() {}

  static ClusterCollection addTo(ClusterCollection row) {
    row.ownText(
        MOUNTPOINT,
        "Its folder; by default, its name in its parent's",
        FieldFormat.matching(
                "none|legacy|/" + SystemRows.PATH, "an absolute path without spaces, or none")
            .normalized(path -> path.replaceFirst("(?<=.)/+$", "")));
    word(
        row,
        "compression",
        "on|off|lz4|lzjb|zle|gzip(-[1-9])?|zstd(-([1-9]|1\\d))?|zstd-fast(-([1-9]0?|100|500|1000))?",
        "on, off, lz4, zstd, zstd-1 to zstd-19, zstd-fast, gzip or zle",
        "How new data is compressed");
    size(
        row,
        "recordsize",
        "512|(1|2|4|8|16|32|64|128|256|512)K|(1|2|4|8|16)M",
        "a power of 2 from 512 to 16M, such as 128K",
        "The largest block of new files");
    limit(row, "quota", "The most that it may use, with its snapshots and children");
    limit(row, "refquota", "The most that its own files may use");
    limit(row, "reservation", "Space that is kept for it, with its snapshots and children");
    limit(row, "refreservation", "Space that is kept for its own files");
    choice(row, "atime", "on|off", "Whether reading a file notes the time");
    choice(row, "relatime", "on|off", "Whether that happens at most daily");
    choice(row, "xattr", "sa|dir|off", "How extended attributes are stored");
    choice(row, "acltype", "posix|nfsv4|off", "The kind of access control lists");
    choice(
        row,
        "aclinherit",
        "discard|noallow|restricted|passthrough|passthrough-x",
        "How new files inherit those lists");
    choice(row, "aclmode", "discard|groupmask|passthrough|restricted", "What chmod does to them");
    choice(row, "sync", "standard|always|disabled", "When writes are waited for");
    choice(row, "logbias", "latency|throughput", "What synchronous writes are tuned for");
    choice(row, "primarycache", "all|metadata|none", "What is cached in memory");
    choice(row, "secondarycache", "all|metadata|none", "What is cached on a cache device");
    size(
        row,
        "special_small_blocks",
        "\\d{1,8}|\\d{1,5}K|\\d\\d?M",
        "0 or a size such as 64K",
        "Blocks up to this size go to a special device");
    choice(row, "dnodesize", "legacy|auto|1k|2k|4k|8k|16k", "The size of a file's metadata");
    choice(row, "snapdir", "hidden|visible|disabled", "Whether the folder .zfs shows");
    choice(row, "copies", "1|2|3", "How often new data is stored");
    choice(row, "checksum", "on|off|fletcher4|sha256|sha512|skein|edonr|blake3", "Its checksums");
    word(
        row,
        "dedup",
        "on|off|verify|(sha256|sha512|skein|blake3)(,verify)?|edonr,verify",
        "on, off, verify or a checksum such as sha256",
        "Whether equal blocks are stored once");
    choice(row, "readonly", "on|off", "Whether it refuses writes");
    choice(row, "exec", "on|off", "Whether its programs can be run");
    choice(row, "setuid", "on|off", "Whether their setuid bits count");
    choice(row, "devices", "on|off", "Whether its device files can be opened");
    choice(row, "canmount", "on|off|noauto", "off: it only passes properties to its children");
    row.unsetMeans("canmount", "on");
    choice(row, "sharesmb", "on|off", "Whether Samba shares it");
    choice(
        row,
        "casesensitivity",
        "sensitive|insensitive|mixed",
        "Whether letter case counts in names");
    return row.unsetMeans("casesensitivity", "sensitive")
        .ownText(
            "sharenfs",
            "Whether the node's NFS server exports it",
            FieldFormat.matching(
                    "[\\w=.,:/@*\\[\\]-]+", "on, off or options such as rw=@10.0.0.0/24")
                .normalized(ZfsProperties::onOrOff))
        .ownText(
            USER,
            "All properties of other tools, with spaces between them: com.sun:auto-snapshot=false",
            FieldFormat.matching(
                    "([a-z\\d_][a-z\\d_.-]*+:[a-z\\d_.:-]*+=[\\w=.,:/+@-]++( |$))++",
                    "MODULE:NAME=VALUE, with spaces only between several")
                .normalized(KernelModules::sorted));
  }

  private static void choice(ClusterCollection row, String name, String words, String about) {
    word(row, name, words, "one of " + words.replace("|", ", "), about);
    row.offers(name, List.of(words.split("\\|", -1)));
  }

  private static void word(
      ClusterCollection row, String name, String pattern, String valid, String about) {
    row.ownText(
        name,
        about,
        FieldFormat.matching(pattern, valid)
            .normalized(value -> {
              String word = onOrOff(value.toLowerCase(Locale.ROOT));
              return ALIASES.getOrDefault(name + "=" + word, word);
            }));
  }

  private static String onOrOff(String value) {
    return value.equals("true") ? "on" : value.equals("false") ? "off" : value;
  }

  private static void limit(ClusterCollection row, String name, String about) {
    row.ownField(name, ValueKind.TEXT, about)
        .unsetMeans(name, "none")
        .format(
            name,
            FieldFormat.matching(
                    "none|\\d{7,19}|\\d{4,15}K|\\d{1,12}[MG]|\\d{1,6}T|\\d{1,3}P",
                    "none, or a size from 1M, such as 500G")
                .normalized(value -> size(value).replaceFirst("(?i)^(0|none)$", "none")));
  }

  private static void size(
      ClusterCollection row, String name, String pattern, String valid, String about) {
    row.ownText(name, about, FieldFormat.matching(pattern, valid).normalized(ZfsProperties::size));
  }

  /** Returns a size in the largest unit that divides it: 1536M for 1.5G. */
  private static String size(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      return text;
    }
    int unit =
        size.group(2) == null ? 0 : UNITS.indexOf(size.group(2).toUpperCase(Locale.ROOT)) + 1;
    BigInteger bytes =
        new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(1024).pow(unit)).toBigInteger();
    int whole = Math.min(UNITS.length(), Math.max(0, bytes.getLowestSetBit()) / 10);
    return bytes.shiftRight(10 * whole) + (whole == 0 ? "" : UNITS.substring(whole - 1, whole));
  }
}
