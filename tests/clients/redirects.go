// Checks that go-redis discovers all nodes of a cluster from one seed host, and follows ASK and
// MOVED. Arguments: the host and the ports of the masters.
package main

import (
	"encoding/json"
	"fmt"
	"net"
	"os"

	"gopkg.in/redis.v5"
)

type findings struct {
	Client   string         `json:"client"`
	Checks   int            `json:"checks"`
	Failures []string       `json:"failures"`
	Notes    map[string]any `json:"notes"`
}

func (f *findings) equal(what string, got, wanted any) {
	f.Checks++
	if fmt.Sprint(got) != fmt.Sprint(wanted) {
		f.Failures = append(f.Failures, fmt.Sprintf("%s: %v, but %v was to come", what, got, wanted))
	}
}

// A plain client for each node, by port. Any error ends the program.
type nodes map[string]*redis.Client

func (n nodes) say(port string, words ...any) string {
	command := redis.NewCmd(words...)
	must(n[port].Process(command))
	return fmt.Sprint(command.Val())
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	host, ports := os.Args[1], os.Args[2:]
	found := findings{Client: "go-redis 5", Failures: []string{}, Notes: map[string]any{}}
	one := nodes{}
	for _, port := range ports {
		one[port] = redis.NewClient(&redis.Options{Addr: net.JoinHostPort(host, port)})
	}
	start := []string{net.JoinHostPort(host, ports[0])}
	r := redis.NewClusterClient(&redis.ClusterOptions{Addrs: start})

	for number := 0; number < 30; number++ {
		key := fmt.Sprintf("go:%d", number)
		must(r.Set(key, number, 0).Err())
		found.equal(key, r.Get(key).Val(), number)
	}

	key := "go:open:" + host
	slot := one.say(ports[0], "CLUSTER", "KEYSLOT", key)
	ids, source, target := map[string]string{}, "", ""
	for _, port := range ports {
		ids[port] = one.say(port, "CLUSTER", "MYID")
		// Only the owner of the slot does not reply with MOVED.
		if one[port].Get(key).Err() == redis.Nil {
			source = port
		} else {
			target = port
		}
	}
	one.say(target, "CLUSTER", "SETSLOT", slot, "IMPORTING", ids[source])
	one.say(source, "CLUSTER", "SETSLOT", slot, "MIGRATING", ids[target])
	found.equal("a write that gets ASK", r.Set(key, "asked", 0).Val(), "OK")
	for _, port := range []string{target, source} {
		one.say(port, "CLUSTER", "SETSLOT", slot, "NODE", ids[target])
	}
	found.equal("a read that gets MOVED", r.Get(key).Val(), "asked")
	must(json.NewEncoder(os.Stdout).Encode(found))
}
