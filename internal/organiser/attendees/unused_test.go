package attendees_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
)

// checkNotices checks that notices name flags only through their fixes, and that each fix is a valid choice.
func checkNotices(t *testing.T, notices ...notice.Notice) {
	t.Helper()
	for _, n := range notices {
		if strings.Contains(n.Text, "--") || !regexp.MustCompile(`^[a-z_]+$`).MatchString(n.Code) {
			t.Errorf("bad notice %#v", n)
		}
		for _, f := range n.Fixes {
			if _, err := choicesOf(f).Options(); err != nil || f.Purpose == "" || len(f.Values) == 0 ||
				!slices.Contains([]string{"column", "status", "skip", "sheet"}, f.Setting) {
				t.Errorf("bad fix %#v: %v", f, err)
			}
		}
	}
}

func choicesOf(f notice.Fix) attendees.Choices {
	return map[string]attendees.Choices{
		"column": {Column: f.Values}, "status": {Status: f.Values}, "skip": {Skip: f.Values}, "answer": {Answer: f.Values},
	}[f.Setting]
}

func codes(list *attendees.List) string {
	var all []string
	for _, n := range list.Notices {
		all = append(all, n.Code)
	}
	return strings.Join(all, " ")
}

func testFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestUnused(t *testing.T) {
	text := "Name,Size,City,,Notes,Joined,Blank\n" + strings.Repeat("Ana,M,,,,2026-11-01 10:00\nBen, m \n", 150)
	for i := range 13 {
		text += fmt.Sprintf("Cy,L,Town %d\n", i)
	}
	text += "Di,,,late," + strings.Repeat("word ", 20)
	want := `[{2 Size [M L] [{M 300} {L 13} { 1}]} {3 City [Town 0 Town 1 Town 2] []} {4  [late] [{ 313} {late 1}]} ` +
		`{5 Notes [` + strings.Repeat("word ", 15) + `word…] []} {6 Joined [2026-11-01 10:00] []} {7 Blank [] []}]`
	if got := fmt.Sprint(parse(t, text).Unused); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestUnusedHidesSecrets(t *testing.T) {
	for header, values := range map[string][2]string{
		"Secret": {"Apple", "Pear"}, "QR": {"Apple", "Pear"}, "Access code": {"Apple", "Apple"}, "Код": {"A-K7Q2M1X", "A-KQZMXPW"},
		"Koodi": {"KQZMX", "PWTRB"}, "Kod": {"4821", "9377"}, "Bilet": {"https://example.org/t", "example.org/u"}, "Nr": {"1234 5678 9012", "1234 5678 9012"},
		"Länk": {"https://example.org/?to=ana@example.org", ""},
	} {
		text := fmt.Sprintf("Name,Email,%s\nAna,ana@example.org,%s\nBen,ben@example.org,%s\n", header, values[0], values[1])
		if got := parse(t, text).Unused; len(got) != 1 || got[0].Header != header || got[0].Samples != nil || got[0].Values != nil {
			t.Errorf("%s: got %v", header, got)
		}
	}
	late := "Name,Notes\n" + strings.Repeat("Ana,vegan\n", 300) + "Ben,use s3cr3t1\n"
	if got := fmt.Sprint(parse(t, late).Unused); got != "[{2 Notes [vegan] []}]" {
		t.Errorf("got %s", got)
	}
}

// TestUnknownLayouts has synthetic lists in which Ana and Ben are coming and Cy is not. If the reader cannot tell, it must show the column's
// values, and skipping the refusal must then give the right people.
func TestUnknownLayouts(t *testing.T) {
	for _, tt := range []struct {
		header, pattern, yes, no string
		asks                     bool
	}{
		{"Aikaleima;Nimi;Sähköposti;Osallistutko?", "1.11.2026;{first} {last};{email};{a}", "Kyllä", "En", true},
		{"Etunimi;Sukunimi;Sähköposti;Tila;Paidan koko", "{first};{last};{email};{a};M", "Vahvistettu", "Peruttu", false},
		{"Ad Soyad,E-posta,Katılacak mısınız?", "{first} {last},{email},{a}", "Evet", "Hayır", true},
		{"Jméno;Příjmení;E-mail;Účast", "{first};{last};{email};{a}", "Ano", "Ne", true},
		{"Név\tE-mail cím\tRészt veszel?", "{first} {last}\t{email}\t{a}", "Igen", "Nem", true},
		{"Ονοματεπώνυμο,Διεύθυνση,Θα έρθετε;", "{first} {last},{email},{a}", "Ναι", "Όχι", true},
		{"الاسم,البريد,هل ستحضر؟", "{first} {last},{email},{a}", "نعم", "لا", true},
		{"שם,דואר,מצב", "{first} {last},{email},{a}", "מאושר", "בוטל", false},
		{"姓名,邮箱,是否到场", "{first} {last},{email},{a}", "是", "否", true},
		{"이름,이메일,신청 결과", "{first} {last},{email},{a}", "승인", "거절", false},
		{"Ім'я,Пошта,Участь", "{first} {last},{email},{a}", "\"Так, буду\"", "Не зможу", false},
		{"Họ và tên,Email,Tình trạng", "{first} {last},{email},{a}", "OK", "Đã hủy", true},
		{"Title\n\nNamn;E-post;Återbud", "{first} {last};{email};{a}", "", "x", true},
		{"Nama,Email,Hadir", "{first} {last},{email},{a}", "1", "0", true},
		{"Nome,Email,Situação", "{first} {last},{email},{a}", "Inscrito", "Estornado", true},
		{"Name,Email,Outcome", "{first} {last},{email},{a}", "Seat given", "Rejected", true},
	} {
		cy := strings.NewReplacer("{first}", "Cy", "{last}", "Gone", "{email}", "cy@example.org", "{a}", tt.no).Replace(tt.pattern)
		text := rows(tt.header, strings.Replace(tt.pattern, "{a}", tt.yes, 1), cy)
		list := parse(t, text)
		i := slices.IndexFunc(list.Unused, func(c attendees.UnusedColumn) bool {
			return slices.Contains(c.Values, attendees.ColumnValue{Value: tt.no, Rows: 1})
		})
		if i < 0 || strings.Contains(codes(list), "possible_status") != tt.asks {
			t.Errorf("%q: got %s, %v and %q", tt.header, people(list), list.Unused, notice.Strings(list.Notices))
			continue
		}
		skip := attendees.Choices{Skip: []string{list.Unused[i].Header + "=" + tt.no}}
		if last := list.Notices; tt.asks && !slices.Equal(last[len(last)-1].Fixes[0].Values, skip.Skip) {
			t.Errorf("%q: got the advice %v", tt.header, last)
		}
		if list = choose(t, text, skip, attendees.Choices{}); people(list) != anaAndBen || len(list.Cancelled) != 1 || strings.Contains(codes(list), "status") {
			t.Errorf("%q: with %q, got %s and %v", tt.header, skip.Skip, people(list), list.Notices)
		}
	}
}

func TestOrdinaryColumnsRaiseNoQuestion(t *testing.T) {
	text := rows("Name,Email,T-shirt size,Ticket type,Newsletter,Checked in,Koko?,Тип билета,Which track?,Diet,Agreed",
		"{first} {last},{email},M,Free,yes,No,M,Обычный,Web,none,yes", "Cy Lee,cy@example.org,L,Paid,no,Yes,L,VIP,Data,vegan,yes")
	if list := parse(t, text); len(list.Notices) > 0 || len(list.Unused) != 9 {
		t.Errorf("got %v and %v", list.Notices, list.Unused)
	}
}

func TestDoubtfulExports(t *testing.T) {
	for file, tt := range map[string]struct{ codes, want string }{
		"hi-events.csv":       {"shared_ids", "Ana Silva|ana@example.org||, Ben Okafor|ben@example.org||"},
		"sympla-products.csv": {"other_table", "Ana Silva|ana@example.org||, Ben Okafor|ben@example.org||"},
		"forms-polish.csv":    {"possible_organisation unclear_status", "Anna Przykładowa|anna@example.org|Acme|, Jan Wzorcowy|jan@example.org|Lumen|"},
		"forms-russian.csv": {
			"guessed_addresses possible_organisation possible_status", "Анна Примерова|anna@example.org|Ромашка|, Борис Образцов|boris@example.org|Лютик|",
		},
	} {
		list := parse(t, testFile(t, file))
		if codes(list) != tt.codes {
			t.Errorf("%s: got %q", file, notice.Strings(list.Notices))
		}
		for _, n := range list.Notices { // take the first advice of each
			if len(n.Fixes) > 0 {
				list = choose(t, testFile(t, file), choicesOf(n.Fixes[0]), list.Choices)
			}
		}
		if got := strings.Join(describe(list)[:len(list.Attendees)], ", "); got != tt.want || codes(list) != "" && codes(list) != "other_table" {
			t.Errorf("%s: got %s and %v", file, got, list.Notices)
		}
	}
}

func TestSharedIDs(t *testing.T) {
	const header = "ID,Name,Ticket ID\n"
	before, after := parse(t, header+"1,Ana,7\n"), parse(t, header+"1,Ana,7\n2,Ben,7\n")
	if len(after.Attendees) != 2 || after.Attendees[0].Identity != before.Attendees[0].Alias {
		t.Errorf("before: %v, after: %v", before, after)
	}
	if got := describe(parse(t, "Name,Ticket ID,Attendee ID\nAna,7,a\nBen,7,b\n")); !slices.Equal(got, []string{"Ana|||a", "Ben|||b"}) {
		t.Errorf("got %q", got)
	}
	mistake := header + "0,Ana,1\n"
	for i := 1; i < 20; i++ {
		mistake += fmt.Sprintf("%d,Ben,%d\n", i, i)
	}
	for text, columns := range map[string]attendees.Overrides{mistake: nil, header + "1,Ana,7\n2,Ben,7\n": {attendees.ID: "3"}} {
		if _, err := attendees.Parse([]byte(text), attendees.Options{Columns: columns}); err == nil || notice.Of(err, "").Code != "shared_ticket" {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestSeveralTables(t *testing.T) {
	const header, ana, ben = "Name,Email,Ticket type\n", "Ana Silva,ana@example.org,Day\n", "Ben Okafor,ben@example.org,Day\n"
	for _, tt := range []struct{ text, want, codes string }{
		{header + ana + ben + "\nMerchandise\nOrder,Buyer name,Product,Size,Price\n1,Ana Silva,Cap,M,5\n", anaAndBen, "other_table"},
		{header + ana + ben + "Email,Name,Product\nana@example.org,Ana Silva,Cap\n", anaAndBen, "other_table"},
		{header + ana + ben + "\nTicket type,Quantity\nDay,2\n", anaAndBen, "other_table"},
		{header + ana + "\nFirst name,Item\nAna,Cap\n\n" + header + ben, anaAndBen, "other_table"},
		{"Name,Item\nCy,Cap\n\n" + header + ana + ben, anaAndBen, "other_table"},
		{header + ana + "\nSpeakers\n" + header + ben, anaAndBen, "sections"},
		{header + ana + strings.ToUpper(header) + ben, anaAndBen, ""},
		{header + ana + "\nCy\n\nDi\n" + ben + "\nEd\n", "Ana Silva <ana@example.org>, Cy <>, Di <>, Ben Okafor <ben@example.org>, Ed <>", ""},
		{"Name,Via,Ticket\nAna,Post,Day\n\nBen,Email,Ticket\nCy,Via,Ticket\n", "Ana <>, Ben <>, Cy <>", ""},
		{"Full name,Talk,Dinner\nAna,Talk,\n\nDi,Talk,Dinner\n", "Ana <>, Di <>", ""},
	} {
		for _, data := range []string{tt.text, workbook(t, tt.text)} {
			if list := parse(t, data); people(list) != tt.want || codes(list) != tt.codes {
				t.Errorf("%q: got %s and %v", tt.text, people(list), list.Notices)
			}
		}
	}
}

func TestLostCharacters(t *testing.T) {
	for text, want := range map[string]string{
		"Name,Email\nJosé,j@example.org\n山田 太郎,t@example.org\n": "refused", "First name,Last name\nАнна,Примерова\n": "refused",
		"Name\n王小明\n김민수\n": "refused", "Name\nLech Wałęsa\n": "refused", "Name\nŁukasz\nDvořák\n": "refused",
		"氏名,メール\n王小明,w@example.org\n": "refused", "Email,Кто\na@example.org,Анна Примерова\n": "refused",
		"Name\nDvořák\n": "question_marks", "Name\nAna\n???\n": "question_marks", "Name,Status\nAna,キャンセル\n": "question_marks",
		"Name,Notes\nAna?,really?? why?\nBen (?),??\nCy Lee?,\n?,\n": "",
	} {
		var saved []byte
		for _, r := range text {
			b, ok := charmap.Windows1252.EncodeRune(r)
			if !ok {
				b = '?'
			}
			saved = append(saved, b)
		}
		list, err := attendees.Parse(saved, attendees.Options{})
		if err != nil {
			n := notice.Of(err, "other")
			if checkNotices(t, n); want != "refused" || n.Code != "lost_characters" || !strings.Contains(n.Text, "UTF-8") {
				t.Errorf("%q: got %v", saved, err)
			}
		} else if codes(list) != want {
			t.Errorf("%q: got %v, want %q", saved, list.Notices, want)
		}
	}
	if list := parse(t, "Name\n山田 太郎\n???\n???\n"); codes(list) != "question_marks" {
		t.Errorf("typed marks: got %v", list.Notices)
	}
}

func BenchmarkParse(b *testing.B) {
	for _, n := range []int{20_000, 200_000} {
		var text strings.Builder
		text.WriteString("Name,Email,Size,Придёте?,Created,Code,City,Notes\n")
		for i := range n {
			fmt.Fprintf(&text, "Ana Silva,a%d@example.org,%c,%s,2026-11-01,K%08d,Town %d,\n", i, "SML"[i%3], []string{"Да", "Нет"}[i%2], i, i%500)
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := attendees.Parse([]byte(text.String()), attendees.Options{}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
