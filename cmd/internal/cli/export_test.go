package cli

var NewParser = newParser
