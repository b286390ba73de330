package surname_test

import (
	"slices"
	"strings"
	"testing"

	"pinfold/internal/organiser/surname"
)

var examples = map[string]string{
	"Ana Silva": "Silva", "ana silva": "silva", "ANA SILVA": "SILVA", "Madonna": "Madonna", "Dr. Ana Maria Silva": "Silva",
	"Jan van der Berg": "Berg", "van der Berg, Jan": "Berg", "Berg, Jan van der": "Berg", "Jan VAN DER BERG": "BERG", "Le, Thanh": "Le",
	"Silva, Ana": "Silva", "García Márquez, Gabriel": "García", "Gabriel GARCÍA MÁRQUEZ": "GARCÍA",
	"Martin Luther King Jr.": "King", "Martin King, Jr.": "King", "King Jr., Martin": "King", "Ana Silva, Ph.D., MBA": "Silva", "Ana Silva MBA": "Silva",
	"Jack Ma": "Ma", "João Souza Filho": "Souza", "Ana Silva (she/her)": "Silva", `Robert "Bob" Lee 🎉`: "Lee", "(Ana)": "Ana",
	"Seán O’Brien": "OBrien", "Ana Silva-Costa": "SilvaCosta", "JP Morgan": "Morgan", "J.R.R. Tolkien": "Tolkien",
	"YAMADA Taro": "YAMADA", "LI Wei": "LI", "Taro Yamada 山田太郎": "Yamada",
	"山田　太郎": "山田太郎", "王小明": "王小明", "김민준": "김민준", "ｻﾄｳ ﾊﾅｺ": "サトウハナコ", "ジョン・スミス": "スミス", "约翰·史密斯": "史密斯",
	"Иван Петров": "Петров", "": "", " , ": "", ", Ana": "Ana",
}

func TestOf(t *testing.T) {
	t.Parallel()
	for name, want := range examples {
		if got := surname.Of(name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestSort(t *testing.T) {
	t.Parallel()
	for lang, want := range map[string][]string{
		"en": {"Zoë Ábalos", "Jan van der Berg", "Ana Li", "Ben Li", "Al Lin", "Bo Obama", "Al O’Brien", "Eva Øster", "Silva, Ana", "Al Zimmer", "김민준", ""},
		"es": {"Eva Nuno", "Ana Ñandú", "Ben Ortiz"},
		"ja": {"あべ はなこ", "サトウ ケン", "やまだ あい"},
		"zh": {"陈伟", "李娜", "王小明", "张安"},
	} {
		got := slices.Clone(want)
		slices.Reverse(got)
		if surname.Sort(got, lang, func(name string) string { return name }); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", lang, got, want)
		}
	}
}

func FuzzOf(f *testing.F) {
	for name := range examples {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		if got := surname.Of(name); strings.ContainsAny(got, " ,.") {
			t.Errorf("%q: got %q, want one word", name, got)
		}
	})
}
