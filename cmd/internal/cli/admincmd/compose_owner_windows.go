package admincmd

import "errors"

func (fileOwner) takeOver(string) error {
	return errors.New("--owner is not supported on Windows: run the setup service of docker-compose.yml")
}
