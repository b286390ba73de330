package cmdutil

// EventFlag is the --data flag of commands that store nothing themselves. The command line's resolver reads it and fills in other flags.
type EventFlag struct {
	Data string `help:"Event directory, created by 'pinfold init' or 'pinfold up'. It supplies the ID of the Games, the server's address and a token. The default is the event directory that the command runs in, if any." type:"path" placeholder:"DIR"`
}
