import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Scanner;
import org.neo4j.cli.AdminTool;
import org.neo4j.cli.ExecutionContext;
import org.neo4j.dbms.api.DatabaseManagementService;
import org.neo4j.dbms.api.DatabaseManagementServiceBuilder;
import org.neo4j.io.fs.DefaultFileSystemAbstraction;

/**
 * Runs many imports in one JVM. Each line of input has tab-separated arguments of neo4j-admin. Neo4j is stopped, the
 * command is run, Neo4j is started if it succeeded, and its exit code is printed.
 */
public class Control {
    public static void main(String[] args) {
        Path home = Path.of(args[0]);
        PrintStream answers = System.out;
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        System.setOut(nowhere);
        DatabaseManagementService server = null;
        for (Scanner in = new Scanner(System.in, "UTF-8"); in.hasNextLine(); ) {
            if (server != null) {
                server.shutdown();
            }
            var context = new ExecutionContext(home, home, nowhere, System.err, new DefaultFileSystemAbstraction());
            int code = AdminTool.execute(context, in.nextLine().split("\t"));
            server = code != 0 ? null
                    : new DatabaseManagementServiceBuilder(home).loadPropertiesFromFile(home.resolve("neo4j.conf")).build();
            answers.println(code);
        }
        Runtime.getRuntime().halt(0);
    }
}
