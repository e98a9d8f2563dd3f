//go:build !race

package assert

func raftStressHide() {}
func raftStressShow() {}
