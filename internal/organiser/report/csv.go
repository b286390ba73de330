package report

import (
	"bytes"
	"strconv"

	"pinfold/internal/input/table"
)

type csvTable struct {
	name   string
	header []string
	rows   [][]string
}

// csvFiles returns the tables behind the page. A table without rows still has its header.
func (r *Report) csvFiles() ([]File, error) {
	tables := []csvTable{
		{"report-totals.csv", []string{"figure", "value"}, r.totalRows()},
		{"report-days.csv", []string{"date", "friendships_formed", "steps", "walkers", "step_goals_reached"}, r.dayRows()},
		{"report-hours.csv", []string{"date", "hour", "utc_offset", "friendships_formed"}, r.hourRows()},
		{"report-friends.csv", []string{"current_friends", "people"}, r.friendRows()},
		{"report-people.csv", []string{"name", "organisation", "current_friends", "medal"}, r.peopleRows()},
	}
	if r.Totals.HasPlaceVisits() {
		tables = append(tables, r.placeTable())
	}
	var files []File
	for _, t := range tables {
		content, err := encodeCSV(t.header, t.rows)
		if err != nil {
			return nil, err
		}
		files = append(files, File{t.name, content})
	}
	return files, nil
}

func encodeCSV(header []string, rows [][]string) ([]byte, error) {
	var out bytes.Buffer
	w, err := table.NewFile(&out, header...)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if err := w.Write(row...); err != nil {
			return nil, err
		}
	}
	err = w.Flush()
	return out.Bytes(), err
}

func (r *Report) totalRows() (rows [][]string) {
	for _, f := range Figures(r.Totals) {
		rows = append(rows, []string{f.Name, digits(f.Value)})
	}
	return rows
}

func (r *Report) dayRows() (rows [][]string) {
	for _, d := range r.Days {
		rows = append(rows, []string{d.Date.String(), digits(d.Formed), digits(d.Steps), digits(d.Walkers), digits(d.GoalsReached)})
	}
	return rows
}

func (r *Report) hourRows() (rows [][]string) {
	for _, d := range r.Days {
		for _, h := range d.Hours {
			rows = append(rows, []string{d.Date.String(), clock(h.Start), utcOffset(h.Start), digits(h.Formed)})
		}
	}
	return rows
}

func (r *Report) friendRows() (rows [][]string) {
	for friends, people := range r.Friends {
		rows = append(rows, []string{strconv.Itoa(friends), digits(people)})
	}
	return rows
}

func (r *Report) peopleRows() (rows [][]string) {
	for _, p := range r.People {
		medal := ""
		if p.Medal != 0 {
			medal = p.Medal.String()
		}
		rows = append(rows, []string{p.Name, p.Organisation, digits(p.Friends), medal})
	}
	return rows
}

func digits(n uint64) string { return strconv.FormatUint(n, 10) }
