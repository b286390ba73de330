package cmdutil

import (
	"testing"
	"time"

	"github.com/alecthomas/kong"
)

func TestTypedValues(t *testing.T) {
	type count int
	var flags struct {
		Pins count `env:"PINFOLD_TEST_PINS"`
		Seed uint64
		Mask uint32
		Last int           `default:"050"`
		For  time.Duration `default:"0"`
	}
	t.Setenv("PINFOLD_TEST_PINS", "0600")
	parser := kong.Must(&flags, TypedValues())
	_, err := parser.Parse([]string{"--seed", "089", "--mask=0x10", "--for", "14d"})
	if err != nil || flags.Pins != 600 || flags.Seed != 89 || flags.Mask != 16 || flags.Last != 50 || flags.For != 14*24*time.Hour {
		t.Errorf("got %+v, %v", flags, err)
	}
	for _, arg := range []string{"--seed=-1", "--mask=4294967296", "--last=1.5", "--for=14"} {
		if _, err := parser.Parse([]string{arg}); err == nil {
			t.Errorf("%s was accepted", arg)
		}
	}
}

func TestParseWearerID(t *testing.T) {
	if id, err := ParseWearerID(" CEIR-CEIR CEIR:ceirceirceirce\n"); err != nil || id.String() != "ceirceirceirceirceirceirce" {
		t.Errorf("got %v, %v", id, err)
	}
}
