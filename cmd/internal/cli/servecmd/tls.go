package servecmd

import (
	"errors"
	"fmt"
	"log/slog"
	"net"

	"pinfold/internal/security/certs"
	"pinfold/internal/serve"
)

// certFlags say what a process shows of itself to who connects.
type certFlags struct {
	TLSCert string `name:"tls-cert" help:"TLS certificate file. Without a certificate, the process listens only on loopback addresses. The process reloads its TLS files when they change." type:"path" placeholder:"FILE"`
	TLSKey  string `name:"tls-key" help:"Private key file for --tls-cert." type:"path" placeholder:"FILE"`
}

// identity returns what the files hold; nil = none was given.
func (f certFlags) identity(files certs.Files, logger *slog.Logger) (*certs.Identity, error) {
	if (f.TLSCert == "") != (f.TLSKey == "") || f.TLSCert == "" && files != (certs.Files{}) {
		return nil, errors.New("--tls-cert and --tls-key must be given together, and --tls-ca and --public-cert require them")
	}
	if f.TLSCert == "" {
		return nil, nil //nolint:nilnil // a nil Identity speaks plain text
	}
	files.Cert, files.Key = f.TLSCert, f.TLSKey
	return certs.Open(files, logger)
}

// serviceCertFlags are those of one service of a cluster.
type serviceCertFlags struct {
	certFlags
	TLSCA string `name:"tls-ca" help:"CA certificate file that gateways and services use to authenticate each other (mutual TLS)." type:"path" placeholder:"FILE"`

	public publicFlags // of a gateway
}

// publicFlags say what a gateway shows to phones and browsers.
type publicFlags struct {
	PublicCert string `help:"TLS certificate file to present to phones and browsers, instead of --tls-cert. Use a certificate from a publicly trusted CA." type:"path" placeholder:"FILE"`
	PublicKey  string `help:"Private key file for --public-cert." type:"path" placeholder:"FILE"`
}

// identity returns what the service of these Games shows of itself; nil = it speaks plain text.
func (f serviceCertFlags) identity(name certs.Name, logger *slog.Logger) (*certs.Identity, error) {
	if (f.public.PublicCert == "") != (f.public.PublicKey == "") {
		return nil, errors.New("--public-cert and --public-key must be given together")
	}
	i, err := f.certFlags.identity(certs.Files{CA: f.TLSCA, PublicCert: f.public.PublicCert, PublicKey: f.public.PublicKey}, logger)
	switch {
	case err != nil || i == nil:
		return nil, err
	case f.TLSCA == "" && name.Service != certs.Gateway:
		return nil, errors.New("--tls-ca is missing: the service needs it to authenticate gateways, its only permitted callers")
	case f.TLSCA != "" && i.Name() != name:
		return nil, fmt.Errorf("%s is the certificate of %v: want the certificate of %v", f.TLSCert, i.Name(), name)
	}
	return i, nil
}

// listen opens the listener of a service of a cluster, and returns what the service shows of itself there: nil = it speaks plain
// text.
func (f serviceCertFlags) listen(service, games, address string, logger *slog.Logger) (*certs.Identity, net.Listener, error) {
	identity, err := f.identity(certs.Name{Games: games, Service: service}, logger)
	if err != nil {
		return nil, nil, err
	}
	callers := identity.Mutual()
	if service == certs.Gateway {
		callers = identity.Public()
	}
	listener, err := serve.ListenTLS(address, callers)
	return identity, listener, err
}

// listenWeb opens the listener for browsers and scripts, or none.
func (f GatewayFlags) listenWeb(shows *certs.Identity) (net.Listener, error) {
	if f.HTTP == "" {
		return nil, nil
	}
	return serve.ListenTLS(f.HTTP, shows.Public())
}
