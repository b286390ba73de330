package vault

import (
	"slices"

	"pinfold/internal/vault/keydir"
)

// KeyCheck is the result of [CheckKeys]. It counts how many of a backup's encrypted records can be decrypted with the daily keys in one
// directory, and how many cannot.
type KeyCheck struct {
	// Dir is the key directory that was checked.
	Dir string `json:"dir"`
	// Decryptable is the number of the backup's encrypted records whose daily key is in Dir.
	Decryptable int `json:"decryptable"`
	// Undecryptable is the number of the backup's encrypted records that are corrupt or whose daily key is not in Dir.
	Undecryptable int `json:"undecryptable"`
}

// CheckKeys counts how many of a backup's encrypted records can be decrypted with the daily keys in the directory dir. It counts only
// records of the given kinds, and changes nothing.
func CheckKeys(kinds []*Kind, records []Record, dir string) (KeyCheck, error) {
	result := KeyCheck{Dir: dir}
	present, err := keydir.IDs(dir)
	if err != nil {
		return result, err
	}
	registry := newRegistry(kinds)
	for _, r := range records {
		if k := registry.of(r.Key); k.Bind == nil || !k.Has(r) {
			continue
		}
		if _, id, err := decodeEncrypted(r.Value); err == nil && slices.Contains(present, id) {
			result.Decryptable++
		} else {
			result.Undecryptable++
		}
	}
	return result, nil
}
