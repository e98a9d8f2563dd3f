//go:build !go1.23

package net

// The patches that make Go's sockets in memory behave like those of Linux need Go 1.23.
const raftStressHasOwnSockets = false
