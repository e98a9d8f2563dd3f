package time

import (
	"runtime"
	"syscall"
)

func raftStressReadClock() { runtime.RaftStressReadClock() }

// raftStressLoadZone sets the zone that TZ names, and otherwise UTC.
func raftStressLoadZone() bool {
	localLoc.name = "Local"
	if name, _ := syscall.Getenv("TZ"); name != "" {
		if zone, err := loadLocation(name, platformZoneSources); err == nil {
			localLoc = *zone
		}
	}
	return true
}
