package etcd

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// bank moves money between accounts in transactions. Whether a transfer succeeds, fails or times
// out, every read must see the same total.
type bank struct{ clients *[3]*clientv3.Client }

const accounts, firstBalance = 5, 100

// Setup runs before the first fault. It is retried after an error, so it must be safe to repeat.
func (b bank) Setup(ctx context.Context, t testing.TB, server int) error {
	var puts []clientv3.Op
	for account := range accounts {
		puts = append(puts, clientv3.OpPut(fmt.Sprint("bank/", account), fmt.Sprint(firstBalance)))
	}
	isNew := clientv3.Compare(clientv3.Version("bank/0"), "=", 0)
	_, err := b.clients[server].Txn(ctx).If(isNew).Then(puts...).Commit()
	return err
}

func (b bank) Invoke(ctx context.Context, t testing.TB, server int) error {
	all, err := b.audit(ctx, t, server)
	if err != nil {
		return err
	}
	order, amount := rand.Perm(accounts), 1+rand.N(10)
	from, to := all[order[0]], all[order[1]]
	_, err = b.clients[server].Txn(ctx).
		If(isUnchanged(from), isUnchanged(to)).
		Then(add(from, -amount), add(to, amount)).
		Commit()
	return err
}

// Check reads each server's own copy.
func (b bank) Check(ctx context.Context, t testing.TB, servers []int) error {
	for _, server := range servers {
		if _, err := b.audit(ctx, t, server, clientv3.WithSerializable()); err != nil {
			return err
		}
	}
	return nil
}

// audit returns all accounts, and fails the run if their total is wrong.
func (b bank) audit(
	ctx context.Context, t testing.TB, server int, options ...clientv3.OpOption,
) ([]*mvccpb.KeyValue, error) {
	response, err := b.clients[server].Get(ctx, "bank/", append(options, clientv3.WithPrefix())...)
	if err != nil {
		return nil, err
	}
	total := 0
	for _, account := range response.Kvs {
		total += balanceOf(account)
	}
	if len(response.Kvs) != accounts || total != accounts*firstBalance {
		t.Fatalf("S%d has %d accounts with a total of %d at revision %d",
			server, len(response.Kvs), total, response.Header.Revision)
	}
	return response.Kvs, nil
}

func balanceOf(account *mvccpb.KeyValue) int {
	balance, _ := strconv.Atoi(string(account.Value))
	return balance
}

func isUnchanged(account *mvccpb.KeyValue) clientv3.Cmp {
	return clientv3.Compare(clientv3.ModRevision(string(account.Key)), "=", account.ModRevision)
}

func add(account *mvccpb.KeyValue, amount int) clientv3.Op {
	return clientv3.OpPut(string(account.Key), fmt.Sprint(balanceOf(account)+amount))
}
