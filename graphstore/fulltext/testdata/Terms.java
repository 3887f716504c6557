import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.lucene.analysis.*;
import org.apache.lucene.analysis.tokenattributes.*;
import org.neo4j.graphdb.schema.AnalyzerProvider;

/** Reads lines of an analyzer's name, a space and a text, and prints the terms and positions that Neo4j makes of each. */
public class Terms {
    public static void main(String[] args) throws IOException {
        var analyzers = new HashMap<String, Analyzer>();
        for (var provider : ServiceLoader.load(AnalyzerProvider.class)) {
            analyzers.put(provider.getName(), provider.createAnalyzer());
        }
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (var out = new PrintWriter(System.out, false, StandardCharsets.UTF_8)) {
            for (String line; (line = in.readLine()) != null; out.println()) {
                var parts = line.split(" ", 2);
                try (var stream = analyzers.get(parts[0]).tokenStream("", parts[1])) {
                    var term = stream.addAttribute(CharTermAttribute.class);
                    var step = stream.addAttribute(PositionIncrementAttribute.class);
                    stream.reset();
                    for (int position = 0; stream.incrementToken(); ) {
                        position += step.getPositionIncrement();
                        out.print(position + ":" + term + " ");
                    }
                    stream.end();
                }
            }
        }
    }
}
