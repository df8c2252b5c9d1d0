import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.FileReader;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;

/** Runs Debezium with the given properties file and prints each event as a line of JSON. */
public class Follow {
  public static void main(String[] args) throws Exception {
    var properties = new Properties();
    properties.load(new FileReader(args[0]));
    awaitLogin(properties);
    DebeziumEngine.create(Json.class)
        .using(properties)
        .notifying(event -> System.out.println(event.value()))
        .build()
        .run();
    System.exit(1);
  }

  /** On a busy machine, the first TLS handshake of a JVM can outlast the server's login timeout. */
  static void awaitLogin(Properties it) throws InterruptedException {
    var url = "jdbc:mysql://" + it.get("database.hostname") + ":" + it.get("database.port");
    for (; ; Thread.sleep(500)) {
      try {
        var user = it.getProperty("database.user");
        DriverManager.getConnection(url, user, it.getProperty("database.password")).close();
        return;
      } catch (SQLException error) {
        System.err.println(error);
      }
    }
  }
}
