package tour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.neo4j.driver.AuthTokens;
import org.neo4j.driver.Bookmark;
import org.neo4j.driver.GraphDatabase;
import org.neo4j.driver.SessionConfig;
import org.neo4j.driver.SimpleQueryRunner;
import org.neo4j.driver.Value;
import org.neo4j.driver.exceptions.Neo4jException;
import org.neo4j.driver.types.Node;

/** e2e/shards/tour.py with the official Java driver. The arguments are a URI and the file with the steps. */
public final class Shards {
  private static final Map<String, Object> PARAMETERS = Map.of("home", "shop.eu-west", "run", UUID.randomUUID().toString());

  public static void main(String[] args) throws IOException {
    try (var driver = GraphDatabase.driver(args[0], AuthTokens.basic("neo4j", "password123"))) {
      var steps = driver.executableQuery("RETURN apoc.convert.fromJsonList($text)") // the JDK reads no JSON
          .withParameters(Map.of("text", Files.readString(Path.of(args[1])))).execute().records().get(0).get(0);
      Check.that(steps.size() > 0, "there are steps");
      Set<Bookmark> bookmarks = Set.of();
      for (var step : steps.values()) {
        var queries = step.get("queries").asList(Value::asString);
        var config = SessionConfig.builder().withDatabase("shop").withBookmarks(bookmarks).withFetchSize(2).build();
        try (var session = driver.session(config)) {
          String got;
          try {
            got = switch (step.get("mode").asString()) {
              case "auto" -> play(session, queries);
              case "read" -> session.executeRead(tx -> play(tx, queries));
              default -> session.executeWrite(tx -> play(tx, queries));
            };
          } catch (Neo4jException e) {
            got = e.code();
          }
          Check.equal(List.of(queries, got), List.of(queries, step.get("want").asString()));
          bookmarks = session.lastBookmarks();
        }
      }
    }
    System.out.println("shards: Java driver passed");
  }

  private static String play(SimpleQueryRunner runner, List<String> queries) {
    List<String> values = List.of();
    for (var query : queries) {
      values = runner.run(query, PARAMETERS)
          .list(r -> (r.get(0).asObject() instanceof Node n ? n.get("id") : r.get(0)).asString());
    }
    return String.join(" ", values);
  }
}
