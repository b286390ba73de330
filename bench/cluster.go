package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"pinfold/bench/peer"
)

const (
	cluster         = "cluster"
	postgresCluster = "PostgreSQL-cluster"
)

var (
	pinfoldReplicated  = system{"Pinfold cluster", "Pinfold on three NATS servers", cluster}
	postgresReplicated = system{"PostgreSQL cluster", "PostgreSQL as a service, with two standbys", postgresCluster}
)

// cluster measures the whole path through one gateway, separate services and three NATS servers.
func (b *bench) cluster(ctx context.Context) (figures, error) {
	d, err := b.deploy(ctx, 1)
	if err != nil {
		return nil, err
	}
	defer d.close()
	s, err := d.open(ctx, b.crew)
	if err != nil {
		return nil, err
	}
	defer hangUp(s.phones)
	return b.profiledPath(ctx, s, pinfoldReplicated, func(name string, work func() error) error {
		return d.profile(ctx, b.profiles, cluster+"-"+name, work)
	})
}

// postgresCluster measures the whole path through the PostgreSQL service, with a primary and two standbys. As in Pinfold's cluster,
// every connection uses TLS, and two of three servers have synced a write before it is answered.
func (b *bench) postgresCluster(ctx context.Context) (figures, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	dir, err := b.folder()
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(dir, 0o755); err != nil { // for PostgreSQL
		return nil, err
	}
	certs, err := b.makeCerts(ctx, dir, 1)
	if err != nil {
		return nil, err
	}
	people := b.crew.persons()
	p, err := start(ctx, self, replicatedCommand, filepath.Join(dir, "served"), certs, gatewayHost(0), strconv.Itoa(len(people)))
	if err != nil {
		return nil, err
	}
	s := &service{process: p}
	for _, person := range people {
		s.wearers = append(s.wearers, person.Wearer.String())
	}
	if s.phones, err = dialTLS(p.at.Gateway, filepath.Join(certs, "ca.crt")); err != nil {
		return nil, err
	}
	found, err := b.wholePath(ctx, s, postgresReplicated, "")
	return found, errors.Join(err, s.close())
}

// replicatedCommand runs this program as the service on a PostgreSQL cluster. Its arguments are a data directory, a directory from
// `pinfold certs`, the address in the gateway's certificate, and the number of people.
const replicatedCommand = "serve-replicated"

func serveReplicated(ctx context.Context, args []string, out io.Writer) error {
	dir, own := args[1], filepath.Join(args[2], "gateway")
	n, err := strconv.Atoi(args[4])
	if err != nil {
		return err
	}
	at := peer.Endpoint{Host: args[3], Cert: filepath.Join(own, "tls.crt"), Key: filepath.Join(own, "tls.key"), CA: filepath.Join(own, "ca.crt")}
	cert, err := tls.LoadX509KeyPair(at.Cert, at.Key)
	if err != nil {
		return err
	}
	listener, err := tls.Listen("tcp", net.JoinHostPort(at.Host, gatewayPort), &tls.Config{Certificates: []tls.Certificate{cert}, NextProtos: []string{"h2"}})
	if err != nil {
		return err
	}
	defer listener.Close()
	people := newCrew(n, 0).persons()
	store, err := peer.OpenReplicatedPostgres(ctx, dir, people, at)
	if err != nil {
		return err
	}
	server := peer.Serve(store, people)
	context.AfterFunc(ctx, server.GracefulStop)
	if err = json.NewEncoder(out).Encode(map[string]string{"gateway": listener.Addr().String()}); err == nil {
		err = server.Serve(listener)
	}
	return errors.Join(err, store.Close())
}
