package jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Runs CALL IN TRANSACTIONS through Neo4j JDBC, which begins each auto-commit statement as an implicit transaction. */
public final class Batches {
    private static final String BATCHES =
            "UNWIND range(1, 5) AS i CALL (i) { CREATE (:Jdbc {i: i}) } IN TRANSACTIONS OF 2 ROWS";

    private static final Logger LOG = Logger.getLogger("org.neo4j.jdbc"); // held, or its level would be forgotten

    /** The arguments are JDBC URLs. */
    public static void main(String[] urls) throws SQLException {
        LOG.setLevel(Level.SEVERE);
        // The driver's threads would keep the JVM alive.
        Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            System.exit(1);
        });
        for (var url : urls) {
            try (var connection = DriverManager.getConnection(url, "neo4j", "password123")) {
                check(connection);
            }
            System.out.println("ok    " + url);
        }
        System.exit(0);
    }

    private static void check(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.executeUpdate("MATCH (n:Jdbc) CALL (n) { DELETE n } IN TRANSACTIONS OF 2 ROWS");
            statement.executeUpdate(BATCHES);
        }
        expect(connection, "MATCH (n:Jdbc) RETURN count(n)", 5);
        expect(connection, BATCHES + " RETURN sum(i)", 15);
        expect(connection, "MATCH (n:Jdbc) RETURN count(n)", 10);

        connection.setAutoCommit(false);
        try (var statement = connection.createStatement()) {
            statement.executeUpdate(BATCHES);
        } catch (SQLException refused) {
            if (refused.getMessage().contains("implicit transaction")) return;
            throw refused;
        }
        throw new AssertionError("an explicit transaction has committed batches");
    }

    private static void expect(Connection connection, String query, long want) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            var got = rows.next() ? rows.getLong(1) : null;
            if (got == null || got != want) throw new AssertionError(query + ": " + got + ", want " + want);
        }
    }
}
