module example.org/printer

go 1.20
