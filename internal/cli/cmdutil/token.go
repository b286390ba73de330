package cmdutil

import (
	"pinfold/client"
)

// TokenFlag is the --token flag of commands that call a gateway as an operator.
type TokenFlag struct {
	Token string `help:"File containing an operator token. Create a token with 'pinfold admin token'. The default file is written by 'pinfold up', and its token has only the 'register' role." default:"pinfold-data/keys/operator.token" type:"path" placeholder:"FILE"`
}

// Operator returns a client that authenticates with the token.
func (f TokenFlag) Operator(g *client.Gateway) *client.Operator {
	return g.Operator(client.TokenFile(f.Token))
}
