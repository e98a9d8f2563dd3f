module nodes

go 1.20
