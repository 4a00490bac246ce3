package pivm.engine.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Fits columns into a given width. Cells are wrapped between words. If that isn't enough, optional
 * columns are left out. If the table is still too wide, the cells of the last columns are printed
 * below their row.
 */
public final class ColumnGrid {
  private static final String GAP = "  ";
  private static final String BELOW = "    ";

  private final List<Column> columns;
  private final int width;
  private final int[] widths;
  private final Set<Integer> shown = new TreeSet<>();
  private final Set<Integer> below = new TreeSet<>();

  /**
   * A column.
   *
   * @param right true to align cells to the right, as for numbers
   * @param whole true to never wrap cells, as for commands
   * @param spare order in which optional columns are left out: 1 first, then 2; 0 for required
   *     columns
   */
  public record Column(boolean right, boolean whole, int spare) {
    public static final Column PLAIN = new Column(false, false, 0);
  }

  /**
   * @param cells all cells of the table; empty columns are left out
   */
  public ColumnGrid(List<Column> columns, List<List<String>> cells, int width) {
    this.columns = columns;
    this.width = width;
    this.widths = new int[columns.size()];
    int[] least = new int[columns.size()];
    for (List<String> row : cells) {
      for (int i = 0; i < widths.length; i++) {
        for (String line : row.get(i).split("\n", -1)) {
          widths[i] = Math.max(widths[i], line.length());
        }
        // A long command in the last column runs over the edge, where the terminal continues it.
        int command = i == widths.length - 1 ? width / 2 : Integer.MAX_VALUE;
        int piece =
            columns.get(i).whole() ? widths[i] : LineWrapper.longestPiece(row.get(i), command);
        least[i] = Math.max(least[i], piece);
      }
    }
    for (int i = 0; i < widths.length; i++) {
      if (widths[i] > 0) {
        shown.add(i);
      }
    }
    makeRoom(least);
    shrink(least);
  }

  private void makeRoom(int[] least) {
    List<Integer> spare = new ArrayList<>(shown);
    spare.removeIf(i -> columns.get(i).spare() == 0);
    spare.sort((one, other) -> columns.get(one).spare() - columns.get(other).spare());
    for (int i : spare) {
      if (total(least) > width) {
        shown.remove(i);
      }
    }
    while (total(least) > width && shown.size() > 1) {
      int last = Collections.max(shown);
      shown.remove(last);
      below.add(last);
    }
  }

  private int total(int[] each) {
    return shown.stream().mapToInt(i -> each[i] + GAP.length()).sum() - GAP.length();
  }

  /** Shrinks the widest column first. */
  private void shrink(int[] least) {
    for (int over = total(widths) - width; over > 0; over--) {
      int widest = -1;
      for (int i : shown) {
        if (widths[i] > least[i] && (widest < 0 || widths[i] > widths[widest])) {
          widest = i;
        }
      }
      if (widest < 0) {
        return;
      }
      widths[widest]--;
    }
  }

  /** The header line. Columns that were moved below their row have no header. */
  List<String> titles(List<String> titles) {
    List<String> headers = new ArrayList<>();
    for (int i = 0; i < widths.length; i++) {
      headers.add(below.contains(i) ? "" : titles.get(i));
    }
    return lines(headers);
  }

  /** The lines of a row. */
  public List<String> lines(List<String> row) {
    List<List<String>> folded = new ArrayList<>();
    int height = 1;
    for (int i = 0; i < widths.length; i++) {
      List<String> cell = shown.contains(i) ? LineWrapper.fold(row.get(i), widths[i]) : List.of();
      folded.add(cell);
      height = Math.max(height, cell.size());
    }
    List<String> lines = new ArrayList<>();
    for (int y = 0; y < height; y++) {
      lines.add(line(folded, y));
    }
    for (int i : below) {
      if (!row.get(i).isEmpty()) {
        int room = columns.get(i).whole() ? Integer.MAX_VALUE : width - BELOW.length();
        LineWrapper.fold(row.get(i), room).forEach(part -> lines.add(BELOW + part));
      }
    }
    return lines;
  }

  private String line(List<List<String>> folded, int y) {
    var line = new StringBuilder();
    for (int i : shown) {
      List<String> cell = folded.get(i);
      String text = y < cell.size() ? cell.get(y) : "";
      String room = " ".repeat(Math.max(0, widths[i] - text.length()));
      line.append(line.isEmpty() && i == Collections.min(shown) ? "" : GAP);
      line.append(columns.get(i).right() ? room + text : text + room);
    }
    return line.toString().stripTrailing();
  }
}
