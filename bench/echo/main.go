package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const messageBytes = 100 // about a point read's request, and its answer

func main() {
	serves := flag.Bool("serve", false, "be the server, until standard input closes")
	clients := flag.Int("c", 12, "connections")
	duration := flag.Duration("duration", 1500*time.Millisecond, "of the measurement")
	flag.Parse()
	if *serves {
		log.Fatal(serve())
	}
	if err := measure(*clients, *duration); err != nil {
		log.Fatal(err)
	}
}

func serve() error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println(l.Addr())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(0)
	}()
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			b := make([]byte, 4096)
			for n, err := c.Read(b); err == nil; n, err = c.Read(b) {
				_, _ = c.Write(b[:n]) // the next read fails too
			}
		}()
	}
}

func measure(clients int, duration time.Duration) error {
	server := exec.Command(os.Args[0], "-serve")
	stdin, err := server.StdinPipe()
	if err != nil {
		return err
	}
	defer func() { _ = stdin.Close() }()
	stdout, err := server.StdoutPipe()
	if err == nil {
		err = server.Start()
	}
	var address string
	if err == nil {
		_, err = fmt.Fscanln(stdout, &address)
	}
	if err != nil {
		return err
	}
	var trips atomic.Int64
	var group errgroup.Group
	end := time.Now().Add(duration)
	for range clients {
		group.Go(func() error {
			c, err := net.Dial("tcp", address)
			for b := make([]byte, messageBytes); err == nil && time.Now().Before(end); trips.Add(1) {
				if _, err = c.Write(b); err == nil {
					_, err = io.ReadFull(c, b)
				}
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	fmt.Printf("%.0f\n", float64(trips.Load())/duration.Seconds())
	return nil
}
