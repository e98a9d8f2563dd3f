// No requirements: `.ci/versions libraries` lets `go mod tidy` choose the newest versions.
module example.org/libraries

go 1.27.0
