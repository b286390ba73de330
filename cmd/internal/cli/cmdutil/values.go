package cmdutil

import (
	"reflect"
	"time"

	"github.com/alecthomas/kong"

	"pinfold/internal/domain/fact"
	"pinfold/internal/input/typed"
)

// TypedValues makes every integer flag decimal, so that 0600 is 600, and lets every time.Duration flag accept days.
func TypedValues() kong.Option {
	standard := kong.NewRegistry().RegisterDefaults()
	integer := kong.MapperFunc(func(ctx *kong.DecodeContext, target reflect.Value) error {
		var value string
		if err := ctx.Scan.PopValueInto("number", &value); err != nil {
			return err
		}
		ctx.Scan.PushTyped(typed.Integer(value), kong.FlagValueToken)
		return standard.ForValue(target).Decode(ctx, target)
	})
	duration := kong.MapperFunc(func(ctx *kong.DecodeContext, target reflect.Value) error {
		var value string
		if err := ctx.Scan.PopValueInto("duration", &value); err != nil {
			return err
		}
		d, err := typed.Duration(value)
		target.SetInt(int64(d))
		return err
	})
	return kong.OptionFunc(func(k *kong.Kong) error {
		for kind := reflect.Int; kind <= reflect.Uint64; kind++ {
			if err := kong.KindMapper(kind, integer).Apply(k); err != nil {
				return err
			}
		}
		return kong.TypeMapper(reflect.TypeFor[time.Duration](), duration).Apply(k)
	})
}

// ParseWearerID parses a wearer id in any case, which may be grouped by spaces, colons or hyphens.
func ParseWearerID(s string) (fact.WearerID, error) {
	if id, err := fact.ParseWearerID(typed.ID(s)); err == nil {
		return id, nil
	}
	return fact.ParseWearerID(s) // for an error that shows what was typed
}
