package servecmd

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pinfold/internal/platform/file"
)

// gatewaySecrets lists the secret files that every gateway reads, from its key directory and its secrets directory.
func gatewaySecrets(keys, secrets string) []string {
	return slices.Concat(matching(keys, "checkpoint.key"), matching(secrets, "operator.denied", "operator.pub", "ticket.key", "token.key", "vault-*.key"))
}

// checkSecrets refuses all secret files with wrong permissions at once, including those that are read only after startup.
func (c *UpCommand) checkSecrets() error {
	paths := slices.Concat(gatewaySecrets(c.keys(), c.keys()), matching(c.keys(), "operator.issued", "operator.key", "services.secret"))
	if c.Domain != "" {
		paths = append(paths, matching(filepath.Join(c.Data, "acme"), "*/account.key", "*/"+string(c.Domain)+".pem", "*/last-attempt")...)
	}
	return file.CheckAllPrivate(paths...)
}

// checkSecrets is like the method of UpCommand.
func (c *GatewayCommand) checkSecrets() error {
	if c.Secrets != "" {
		return file.CheckAllPrivate(gatewaySecrets(c.keys(), c.Secrets)...)
	}
	return file.CheckAllPrivate(append(gatewaySecrets(c.keys(), c.keys()), matching(c.keys(), "services.secret")...)...)
}

// matching returns the paths in dir that match the patterns. The name of dir may itself contain pattern characters.
func matching(dir string, patterns ...string) (paths []string) {
	for _, pattern := range patterns {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}
