module standardtests

go 1.23
