package servecmd

// ServicesSecret returns the secret that a service reads with --secrets dir.
func ServicesSecret(dir string) (string, error) {
	_, secret, err := serviceFlags{Secrets: dir}.secrets()
	return secret, err
}
