//go:build browser

package browsertest

// object is a JSON object.
type object = map[string]any

// mouseActions describes a click. WebDriver and WebDriver BiDi share this format.
func mouseActions(x, y int) []object {
	return []object{{"type": "pointer", "id": "mouse", "parameters": object{"pointerType": "mouse"}, "actions": []object{
		{"type": "pointerMove", "x": x, "y": y, "duration": 0}, {"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0},
	}}}
}

// keyActions describes typing the text.
func keyActions(text string) []object {
	presses := []object{}
	for _, r := range text {
		presses = append(presses, object{"type": "keyDown", "value": string(r)}, object{"type": "keyUp", "value": string(r)})
	}
	return []object{{"type": "key", "id": "keyboard", "actions": presses}}
}
