// Writes keys sequentially with go-redis, and prints the outcome of each command.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	cluster := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{"127.0.0.1:" + os.Args[1]}})
	for number := 0; ; number = (number + 1) % 100 {
		begun := time.Now()
		err := cluster.Set(context.Background(), fmt.Sprintf("go:%d", number), number, 0).Err()
		took := time.Since(begun).Milliseconds()
		if err != nil {
			fmt.Printf("error %d %T\n", took, err)
		} else {
			fmt.Printf("ok %d\n", took)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
