package ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

class LedgerTest {
  static final String FAULT = System.getenv().getOrDefault("FAULT", "");

  static {
    if (FAULT.equals("load")) throw new IllegalStateException("no configuration");
  }

  @Test
  void elects() {}

  @Test
  void replicates() throws Exception {
    if (FAULT.equals("slow")) throw new IllegalStateException("no leader yet");
    if (FAULT.equals("crash")) Runtime.getRuntime().halt(3);
    boolean isLost = FAULT.equals("lost") || (FAULT.equals("flaky") && isFirstAttempt());
    assertEquals(2, isLost ? 1 : 2, "entry lost");
  }

  @Test
  @Disabled
  void snapshots() {}

  static boolean isFirstAttempt() throws Exception {
    return new File(System.getenv("TMPDIR"), "attempted").createNewFile();
  }
}
