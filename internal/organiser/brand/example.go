package brand

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

const instructions = `Put your event's look in this directory. Every file is optional.
A running server picks up changes within a few seconds.
An item that an organiser has saved on the board overrides its file.

  logo.png       Your logo. It also becomes the icon of the installed app.
  accent.txt     One colour for buttons and links, such as #0b63ce.
  NAME.png       A picture for the collectible whose id or name in the rules
                 is NAME, such as tram-28.png. It is cropped to a circle.
  teams.csv      Delegations, sponsors and other teams whose pins attendees
                 collect. One team per line: its name, then any other names
                 that your attendee list uses for it, separated by commas.
  teams/NAME.png The logo or flag of the team with this name.
  public-links.txt
                 Up to four links for attendees, one per line, such as
                 "privacy = example.org/privacy". Before the "=", write
                 privacy, conduct, programme or a label of your own.

Images can be PNG, JPEG, WebP or GIF files of up to 32 MiB and 52 megapixels.
Export an SVG or PDF logo as a PNG, at least 512 pixels wide.

The event's name and its list of collectibles come from the rules.
`

// WriteExample creates a branding directory with instructions and the default colour. It leaves existing files unchanged.
func WriteExample(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, content := range map[string]string{"README.txt": instructions, "accent.txt": defaultAccent.String() + "\n"} {
		path := filepath.Join(dir, name)
		_, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			err = os.WriteFile(path, []byte(content), 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
