import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.SQLExceptionOverride;
import java.sql.Connection;
import java.sql.SQLException;

/** Writes through Connector/J and HikariCP. See ../clients.ts for the input and output. */
public class Writer {
  static final String VERIFIED = "sslMode=VERIFY_IDENTITY"
      + "&trustCertificateKeyStoreType=PKCS12&trustCertificateKeyStorePassword=changeit"
      + "&trustCertificateKeyStoreUrl=file:" + System.getenv("TRUST_STORE");

  public static void main(String[] args) {
    for (String line : System.getenv("CLIENTS").split("\n")) {
      String[] client = line.split("\t");
      var pool = pool(client[1], client[2], client[3], client[4]);
      new Thread(() -> write(client[0], pool, client[1].equals("transactions"))).start();
    }
  }

  static HikariDataSource pool(String settings, String port, String user, String password) {
    String query = switch (settings) {
      case "plain" -> "sslMode=DISABLED";
      case "plain-key" -> "sslMode=DISABLED&allowPublicKeyRetrieval=true";
      case "recommended" -> VERIFIED + "&connectTimeout=2000&socketTimeout=5000";
      case "transactions" -> VERIFIED
          + "&useServerPrepStmts=true&cachePrepStmts=true&emulateUnsupportedPstmts=false";
      default -> "";
    };
    var pool = new HikariDataSource();
    String url = System.getenv().getOrDefault("JDBC_URL", "jdbc:mysql://localhost:" + port + "/app");
    pool.setJdbcUrl(url + "?" + query);
    pool.setUsername(user);
    pool.setPassword(password);
    pool.setMaximumPoolSize(settings.equals("transactions") ? 1 : 2);
    if (settings.equals("recommended")) {
      pool.setValidationTimeout(1000);
      pool.setExceptionOverride(new SQLExceptionOverride() {
        public SQLExceptionOverride.Override adjudicate(SQLException error) {
          return error.getErrorCode() == 1290
              ? SQLExceptionOverride.Override.MUST_EVICT
              : SQLExceptionOverride.Override.CONTINUE_EVICT;
        }
      });
    }
    return pool;
  }

  static void write(String id, HikariDataSource pool, boolean inTransactions) {
    Connection previous = null;
    for (int n = 1; ; n++) {
      try (var connection = pool.getConnection();
          var insert = connection.prepareStatement("INSERT INTO w VALUES (" + id + ", ?)")) {
        if (inTransactions) {
          var physical = connection.unwrap(Connection.class);
          if (previous != null && physical != previous)
            System.out.println(id + "\terror\tThe pool has replaced its connection");
          previous = physical;
          connection.setAutoCommit(false);
        }
        insert.setInt(1, n);
        insert.executeUpdate();
        if (inTransactions) connection.commit();
        System.out.println(id + "\tok\t" + n);
      } catch (SQLException error) {
        String cause = error.getCause() instanceof SQLException it ? " <- " + describe(it) : "";
        System.out.println(id + "\terror\t" + describe(error) + cause);
      }
      java.util.concurrent.locks.LockSupport.parkNanos(200_000_000);
    }
  }

  static String describe(SQLException error) {
    return error.getClass().getSimpleName() + " " + error.getErrorCode() + " ("
        + error.getSQLState() + ") " + error.getMessage().lines().findFirst().orElse("");
  }
}
