<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raft-stress" tests="3" failures="1" errors="0" time="0.500">
  <testsuite name="raft-stress" tests="3" failures="1" errors="0" time="0.500" skipped="1">
    <testcase classname="raft.2A" name="TestInitialElection2A" time="0.003">
      <failure message="2 of 3 runs failed: threw: &lt;a &amp; b&gt;\u0007; no leader" type="crash">threw: &lt;a &amp; b&gt;\u0007
  1 of 3 runs of TestInitialElection2A (95% interval 6.1 to 79.2%)
  the reason of 0
  at:     src/raft.ts:8:11 (vote), event 17 at 1.234 s
  replay: raft-stress TestInitialElection2A --seed 0000000000000000 -n 1

no leader
  1 of 3 runs of TestInitialElection2A (95% interval 6.1 to 79.2%)
  the reason of 1
  replay: raft-stress TestInitialElection2A --seed 0000000000000001 -n 1</failure>
    </testcase>
    <testcase classname="raft.2A" name="TestReElection2A" time="0.001"/>
    <testcase classname="raft.2B" name="TestBackup2B" time="0.000"><skipped message="No finished run when the command ended">No finished run when the command ended</skipped></testcase>
  </testsuite>
</testsuites>