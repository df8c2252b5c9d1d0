import org.flywaydb.core.Flyway;

/** Runs Flyway with the FLYWAY_* environment variables. */
public class Migrate {
  public static void main(String[] args) {
    var result = Flyway.configure().envVars().locations("filesystem:.").load().migrate();
    System.out.println("migrations executed: " + result.migrationsExecuted);
  }
}
