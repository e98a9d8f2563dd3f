#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

const std::string fault = std::getenv("FAULT") ? std::getenv("FAULT") : "";

bool IsFirstAttempt() {
  return std::filesystem::create_directory(std::filesystem::temp_directory_path() / "attempted");
}

void Abort(const char* message) {
  std::fprintf(stderr, "%s\n", message);
  std::abort();
}

TEST(Ledger, Elects) {}

TEST(Ledger, Replicates) {
  if (fault == "crash") Abort("the log is corrupt");
  if (fault == "other-crash") Abort("the disk is full");
  ASSERT_NE(fault, "slow") << "no leader yet";
  const bool is_lost = fault == "lost" || (fault == "flaky" && IsFirstAttempt());
  EXPECT_EQ(is_lost ? 1 : 2, 2) << "entry lost";
}

TEST(Ledger, Snapshots) { GTEST_SKIP() << "not written yet"; }
