package pivm.server.page;

import java.util.ArrayList;
import java.util.List;

/**
 * Arranges guests in rows, starting at the bottom. Each row represents the same amount of memory.
 * The area of each guest corresponds to its memory, and the remaining area corresponds to the
 * node's free memory.
 */
final class GuestPacking {
  private static final double HAIR = 1e-9;

  /**
   * The position of a guest.
   *
   * @param x the distance from the left, in GiB
   * @param row the lowest row
   * @param width the width in GiB
   * @param rows number of rows, all of the same width
   */
  record Place(double x, int row, double width, int rows) {}

  /**
   * @param gib the guests' memory, in drawing order
   * @param length the length of a row, in GiB
   */
  static List<Place> of(List<Double> gib, double length) {
    List<Double> ends = new ArrayList<>();
    List<Place> places = new ArrayList<>();
    for (double size : gib) {
      int rows = Math.max(1, (int) Math.ceil(size / length));
      places.add(place(ends, size / rows, rows, length));
    }
    return places;
  }

  private static Place place(List<Double> ends, double width, int rows, double length) {
    for (int row = 0; ; row++) {
      while (ends.size() < row + rows) {
        ends.add(0.0);
      }
      double start = 0;
      for (int i = row; i < row + rows; i++) {
        start = Math.max(start, ends.get(i));
      }
      if (start + width <= length + HAIR) {
        for (int i = row; i < row + rows; i++) {
          ends.set(i, start + width);
        }
        return new Place(start, row, width, rows);
      }
    }
  }

  /**
   * Returns the GiB per row: one sixteenth of the largest node's memory, rounded to a power of two.
   */
  static double row(double largest) {
    return Math.pow(2, Math.rint(Math.log(Math.max(largest, 1) / 16) / Math.log(2)));
  }

  private GuestPacking() {}
}
