package cmdutil

import (
	"crypto/x509"
	"fmt"
	"os"
	"strings"

	"pinfold/internal/input/text"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/platform/file"
)

// PasswordVariable can hold the SMTP password. It has no flag, because other users can read a command line.
const PasswordVariable = "PINFOLD_SMTP_PASSWORD"

// SMTPFlags describe an SMTP server and the login for it.
type SMTPFlags struct {
	SMTP             string `name:"smtp" help:"Your SMTP server. The default port is 587. Port 465 and smtps://HOST:PORT start with TLS, and other ports use STARTTLS. TLS is required except on loopback." placeholder:"HOST:PORT"`
	SMTPUser         string `name:"smtp-user" help:"User name for the SMTP server." placeholder:"NAME"`
	SMTPPasswordFile string `name:"smtp-password-file" help:"File containing the SMTP password. Without this flag, the password is read from the variable PINFOLD_SMTP_PASSWORD." type:"path" placeholder:"FILE"`
	SMTPCA           string `name:"smtp-ca" help:"CA certificate file for verifying the SMTP server. With this flag, TLS is required on loopback too." type:"path" placeholder:"FILE"`
}

// Server parses the flags, and reads their files.
func (f SMTPFlags) Server() (mailer.Server, error) {
	server, err := mailer.ParseServer(f.SMTP)
	if err != nil {
		return server, err
	}
	if f.SMTPCA != "" {
		server.Roots = x509.NewCertPool()
		if err := f.AddCA(server.Roots); err != nil {
			return server, err
		}
	}
	if server.User = strings.TrimSpace(f.SMTPUser); server.User != "" {
		server.Password, err = f.password()
	}
	return server, err
}

// AddCA adds the certificates of --smtp-ca to a pool.
func (f SMTPFlags) AddCA(pool *x509.CertPool) error {
	const maxCAFile = 1 << 20
	certificates, err := file.Read(f.SMTPCA, maxCAFile)
	if err != nil {
		return fmt.Errorf("--smtp-ca: %w", err)
	}
	if !pool.AppendCertsFromPEM(text.Tidy(certificates)) {
		return fmt.Errorf("--smtp-ca: %s contains no certificate in PEM format", f.SMTPCA)
	}
	return nil
}

func (f SMTPFlags) password() (string, error) {
	const maxFile = 1 << 14
	if f.SMTPPasswordFile == "" {
		if password := strings.TrimRight(os.Getenv(PasswordVariable), "\r\n"); password != "" {
			return password, nil
		}
		return "", fmt.Errorf("--smtp-user needs a password: give --smtp-password-file FILE, or set %s", PasswordVariable)
	}
	content, err := file.ReadSecret(f.SMTPPasswordFile, maxFile)
	if err != nil {
		return "", fmt.Errorf("--smtp-password-file: %w", err)
	}
	decoded, err := text.Decode(content) // its errors can quote the file
	if password := strings.TrimSpace(decoded); err == nil && password != "" && !strings.Contains(password, "\n") {
		return password, nil
	}
	return "", fmt.Errorf("--smtp-password-file: %s must contain only the password, on one line, in UTF-8", f.SMTPPasswordFile)
}
