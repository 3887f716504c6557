package tour;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.neo4j.driver.AuthTokenAndExpiration;
import org.neo4j.driver.AuthTokenManagers;
import org.neo4j.driver.AuthTokens;
import org.neo4j.driver.Driver;
import org.neo4j.driver.GraphDatabase;

/** Logs in through OIDC and LDAP, and writes until a token has expired and been replaced. */
public final class SignOn {
  private static final AtomicInteger FETCHED = new AtomicInteger();

  public static void main(String[] args) throws InterruptedException {
    var uri = System.getenv("SIGNON_BOLT");
    try (var oidc = GraphDatabase.driver(uri, AuthTokenManagers.bearer(SignOn::fetchToken))) {
      expectUser(oidc, "ada", List.of("PUBLIC", "admin"));
      for (int writes = 1, before = FETCHED.get(); FETCHED.get() == before; writes++) {
        Thread.sleep(200);
        var result = oidc.executableQuery("CREATE (:Java {run: $run}) RETURN COUNT { (:Java {run: $run}) }")
            .withParameters(Map.of("run", ProcessHandle.current().pid())).execute();
        expect(result.records().get(0).get(0).asInt(), writes);
      }
    }
    try (var ldap = GraphDatabase.driver(uri, AuthTokens.basic("grace", System.getenv("SIGNON_LDAP_PASSWORD")))) {
      expectUser(ldap, "grace", List.of("PUBLIC", "editor", "reader"));
    }
  }

  /** Gives no expiry, so that only the server's TokenExpired makes the driver ask again. */
  private static AuthTokenAndExpiration fetchToken() {
    var form = "grant_type=password&client_id=graticule&username=ada&password=" + System.getenv("SIGNON_OIDC_PASSWORD");
    var request = HttpRequest.newBuilder(URI.create(System.getenv("SIGNON_TOKEN_ENDPOINT")))
        .version(HttpClient.Version.HTTP_1_1).header("Content-Type", "application/x-www-form-urlencoded")
        .POST(HttpRequest.BodyPublishers.ofString(form)).build();
    try {
      var body = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
      var token = Pattern.compile("\"access_token\":\"([^\"]+)\"").matcher(body).results().findFirst().orElseThrow();
      FETCHED.incrementAndGet();
      return AuthTokens.bearer(token.group(1)).expiringAt(Long.MAX_VALUE);
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void expectUser(Driver driver, String name, List<String> roles) {
    var record = driver.executableQuery("SHOW CURRENT USER").execute().records().get(0);
    expect(List.of(record.get("user").asString(), record.get("roles").asList()), List.of(name, roles));
  }

  private static void expect(Object got, Object want) {
    if (!got.equals(want)) {
      throw new AssertionError("got " + got + ", want " + want);
    }
  }
}
