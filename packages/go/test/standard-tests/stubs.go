package main

// testenv stands in for package internal/testenv.
const testenv = `package testenv
import ("errors"; "os"; "testing")
func MustHaveSymlink(testing.TB) {}
func MustHaveLink(testing.TB) {}
func MustHaveParallelism(testing.TB) {}
func MustHaveExternalNetwork(t testing.TB) { t.Skip("no network") }
func MustHaveGoBuild(t testing.TB) { t.Skip("no compiler") }
func SkipFlaky(t testing.TB, _ int) { t.Skip("flaky") }
func SkipFlakyNet(t testing.TB) { t.Skip("flaky") }
func HasSymlink() bool { return true }
func HasLink() bool { return true }
func HasExternalNetwork() bool { return false }
func Builder() string { return "" }
func SyscallIsNotSupported(err error) bool { return errors.Is(err, os.ErrPermission) }
`

// stubs has stand-ins for the private helpers that many tests of a package call.
var stubs = map[string]string{
	"net": `
func supportsIPv4() bool { return true }
func supportsIPv6() bool { return false }
func supportsIPv4map() bool { return false }
func testableNetwork(n string) bool {
	return n == "tcp" || n == "tcp4" || n == "udp" || n == "udp4" || len(n) > 3 && n[:4] == "unix"
}
func parseDialError(error) error { return nil }
func parseReadError(error) error { return nil }
func parseWriteError(error) error { return nil }
func parseAcceptError(error) error { return nil }
func parseCommonError(error) error { return nil }
func parseCloseError(error, bool) error { return nil }
var noDeadline = time.Time{}
var aLongTimeAgo = time.Unix(1, 0)`,
}
