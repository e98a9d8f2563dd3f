module flaky

go 1.20
