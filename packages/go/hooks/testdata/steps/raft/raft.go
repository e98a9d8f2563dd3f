package raft

func count(votes []uint, name string, won chan int) (sum int) {
	for _, vote := range votes {
		if limit := len(votes); vote == 0 || sum >= limit {
			continue
		} else if name != "" {
			sum++
		}
	}
	switch sum {
	case 1:
		go func() { won <- sum }()
	}
	select {
	case won <- 0:
		close(won)
	}
	return sum
}
