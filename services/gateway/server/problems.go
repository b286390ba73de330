package server

import (
	"path/filepath"
	"slices"
	"strings"

	"pinfold/internal/serve"
)

// boardProblems returns the problems that GetState reports: the disk's first, and all without server paths. Branding files keep their names.
func (c Config) boardProblems(lists ...[]string) (problems []string) {
	if c.Storage != nil {
		problems = c.Storage()
	}
	problems = slices.Concat(problems, slices.Concat(lists...))
	for i, problem := range problems {
		if c.Branding != "" {
			problem = strings.ReplaceAll(problem, filepath.Clean(c.Branding)+string(filepath.Separator), "")
		}
		problems[i] = serve.WithoutPaths(problem)
	}
	return problems
}
