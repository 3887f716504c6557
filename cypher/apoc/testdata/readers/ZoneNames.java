import java.text.DateFormatSymbols;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;

/** Prints zonenames.txt: java ZoneNames.java, on JDK 17. */
public class ZoneNames {
    static String zoneOf(String name, String pattern) {
        try {
            return ZoneId.from(DateTimeFormatter.ofPattern(pattern, Locale.US).parse(name)).getId();
        } catch (DateTimeParseException e) {
            return "";
        }
    }

    public static void main(String[] args) {
        var groups = new LinkedHashMap<String, List<String>>();
        for (String[] z : DateFormatSymbols.getInstance(Locale.US).getZoneStrings()) {
            var id = ZoneId.of(z[0], ZoneId.SHORT_IDS);
            if (z[2].matches("GMT[+-].*") && z[1].equals(z[2]) || z[0].startsWith("SystemV")) {
                continue;
            }
            String generic = id.getDisplayName(java.time.format.TextStyle.SHORT, Locale.ROOT);
            String names = String.join("|", z[1], z[2], z[3], z[4], generic, zoneOf(z[1], "zzzz"), zoneOf(z[2], "z"));
            int saving = TimeZone.getTimeZone(z[0]).getDSTSavings() / 60000;
            groups.computeIfAbsent(names + "|" + saving, k -> new ArrayList<>()).add(z[0]);
        }
        System.out.println("# English names of time zones, from the Unicode CLDR as JDK 17 reports them. See zonenames.go.");
        groups.forEach((names, zones) -> System.out.println(names + "|" + String.join(" ", zones)));
    }
}
