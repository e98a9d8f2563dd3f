// The server of go/test/fixtures/cluster, in which FAULT selects a bug.
import { goSourcesIn, replaceIn, sharedFixture } from "../../../go/test/support/go-directories.ts";
import { fileOf } from "./rafts.ts";

export const smallServer = fileOf("packages/go/test/fixtures/cluster");

/** The fixture's test file has its optional methods after this. */
export const optionalMethods = "// The tests of raft-stress";

const otherMethods = `
func (RaftStressCluster) AfterFirstStart(ctx context.Context, server int) error {
	if server == 2 && os.Getenv("FORGETS") != "" {
		return nil
	}
	return os.WriteFile(fmt.Sprint(os.TempDir(), "/joined", server), nil, 0o600)
}

func (RaftStressCluster) StaleReads() bool { return has("stale-read") || has("forgetful-reader") }

func (RaftStressCluster) Refused(error) bool {
	if has("panic-in-file") {
		panic(7)
	}
	return false
}
`;

const command = `if has("broken-program") { return exec.Command("go", "run", "./broken") }
	if has("same-address") { server /= 2 }
	cmd := exec.Command("go", "run", ".", fmt.Sprint(server), ".")
	cmd.Dir = dir
	return cmd`;

/** The hash makes the spinning loop slower than real time on any machine. */
const inherit = `package main
import ("crypto/sha256"; "os")
func inherit(entries int) {
	if has("first-seed-panics") && os.Getenv("RAFT_STRESS_SEED") == "1111111111111111" {
		panic("a rare bug")
	}
	if entries > 3 && has("heir-panics") { panic("a bad inheritance") }
	for spins := 0; entries > 3 && has("heir-spins"); spins++ { sha256.Sum256(block[:]) }
	for entries > 3 && has("heir-polls") { select { case <-closed: case <-never: } }
}
var block [128]byte
var closed, never = make(chan bool), make(chan bool)
func init() { close(closed) }`;

/**
 * Returns the directory of a variant without Leads, State and Transfer, whose servers are joined
 * and work in their data folders. Tests must not write to it.
 */
export function serverWithFewMethods(): string {
  const sources = goSourcesIn(smallServer);
  const file = "cluster_test.go";
  sources.set(file, sources.get(file)!.split(optionalMethods)[0] + otherMethods);
  replaceIn(sources, file, '"os/exec"', '"os"; $&');
  replaceIn(
    sources,
    file,
    'return exec.Command("go", "run", ".", fmt.Sprint(server), dir)',
    command,
  );
  replaceIn(sources, "main.go", "func (s *Server) lead() {", "$& inherit(len(s.Log))");
  sources.set("inherit.go", inherit);
  sources.set("broken/main.go", "package main\nfunc main() { nothing() }\n");
  return sharedFixture("few-methods", sources);
}
