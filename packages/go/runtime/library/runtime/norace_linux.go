//go:build !race

package runtime

func raftStressHide(*g) {}
func raftStressShow(*g) {}
