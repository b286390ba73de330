package main

import (
	"pinfold/client"
)

// tokenFlag is the operator's token of a client command.
type tokenFlag struct {
	Token string `help:"File containing an operator token. Create one with 'pinfold admin token'. The default is the token that 'pinfold up' maintains, which has only the 'register' role." default:"pinfold-data/keys/operator.token" type:"path" placeholder:"FILE"`
}

func (f tokenFlag) operator(g *client.Gateway) *client.Operator {
	return g.Operator(client.TokenFile(f.Token))
}
