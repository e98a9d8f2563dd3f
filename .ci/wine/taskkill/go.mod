module taskkill

go 1.20
