package dev.pinfold.bench.endurance;

import com.google.errorprone.annotations.FormatMethod;
import dev.pinfold.bench.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// An SVG image with one panel per series. Every y axis is linear and starts at zero.
final class SeriesPlot {

  private static final int COLUMNS = 3;
  private static final int WIDTH = 320;
  private static final int HEIGHT = 130;
  private static final int LEFT = 62;
  private static final int TOP = 26;
  private static final int INNER_WIDTH = WIDTH - LEFT - 14;
  private static final int INNER_HEIGHT = HEIGHT - TOP - 24;

  private final StringBuilder svg = new StringBuilder();

  private SeriesPlot() {}

  static void write(List<Series> all, Path file) throws IOException {
    SeriesPlot plot = new SeriesPlot();
    plot.put(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
            + " font-size=\"11\">%n<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>%n",
        COLUMNS * WIDTH, Math.ceilDiv(all.size(), COLUMNS) * HEIGHT);
    for (int i = 0; i < all.size(); i++) {
      int row = i / COLUMNS;
      plot.panel(all.get(i), i % COLUMNS * WIDTH + LEFT, row * HEIGHT + TOP);
    }
    Files.writeString(file, plot.svg.append("</svg>\n"));
  }

  private void panel(Series series, int x, int y) {
    List<Double> values = series.values();
    double top = series.max() == 0 ? 1 : series.max();
    put("<g transform=\"translate(%d %d)\">%n", x, y);
    put("<text y=\"-8\" font-size=\"13\">%s</text>%n", series.name());
    put(
        "<rect width=\"%d\" height=\"%d\" fill=\"none\" stroke=\"#bbbbbb\"/>%n",
        INNER_WIDTH, INNER_HEIGHT);
    label(-5, 8, Report.print(top));
    label(-5, INNER_HEIGHT, "0");
    label(INNER_WIDTH, INNER_HEIGHT + 13, values.size() + " min");
    put("<polyline fill=\"none\" stroke=\"#0072b2\" stroke-width=\"1.5\" points=\"");
    for (int minute = 1; minute <= values.size(); minute++) {
      double value = values.get(minute - 1);
      if (Double.isFinite(value)) {
        double across = (double) INNER_WIDTH * minute / values.size();
        put("%.1f,%.1f ", across, INNER_HEIGHT * (1 - value / top));
      }
    }
    put("\"/>%n</g>%n");
  }

  private void label(int x, int y, String text) {
    put("<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>%n", x, y, text);
  }

  @FormatMethod
  private void put(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments));
  }
}
