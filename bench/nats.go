package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// natsCommand runs this program as a NATS server of the version in go.mod. Its arguments are a server directory from `pinfold certs`
// and the loopback address to listen on.
const natsCommand = "nats-server"

// serveNATS uses the directory's nats.conf, and overrides only the listeners and the logging.
func serveNATS(ctx context.Context, args []string, out io.Writer) error {
	dir, host := args[1], args[2]
	if err := os.Chdir(dir); err != nil {
		return err
	}
	options, err := server.ProcessConfigFile("nats.conf")
	if err != nil {
		return err
	}
	if !options.SyncAlways {
		return errors.New("nats.conf must set sync_interval: always")
	}
	options.Host, options.Cluster.Host, options.HTTPPort, options.NoSigs, options.NoLog = host, host, 0, true, true
	node, err := server.NewServer(options)
	if err != nil {
		return err
	}
	admin, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return err
	}
	defer admin.Close()
	go http.Serve(admin, http.HandlerFunc(pprof.Profile)) //nolint:errcheck // it returns when the listener closes
	node.Start()
	defer node.Shutdown()
	if !node.ReadyForConnections(time.Minute) {
		return errors.New("the NATS server did not start: check that ports 4222 and 6222 are free on " + host)
	}
	if err := json.NewEncoder(out).Encode(map[string]string{"admin": admin.Addr().String()}); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}
