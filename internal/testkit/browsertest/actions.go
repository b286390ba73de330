//go:build browser || firmware

package browsertest

// object is a JSON object.
type object = map[string]any

// mouseAction has the name that WebDriver uses.
type mouseAction string

const (
	pointerMove mouseAction = "pointerMove"
	pointerDown mouseAction = "pointerDown"
	pointerUp   mouseAction = "pointerUp"
)

// mouseActions describes an action at a point. WebDriver and WebDriver BiDi share this format.
func mouseActions(action mouseAction, at Point) []object {
	actions := []object{{"type": pointerMove, "x": at.X, "y": at.Y, "duration": 0}}
	if action != pointerMove {
		actions = append(actions, object{"type": action, "button": 0})
	}
	return []object{{"type": "pointer", "id": "mouse", "parameters": object{"pointerType": "mouse"}, "actions": actions}}
}

// selectAllActions describes Control+A.
func selectAllActions() []object {
	const control = "\ue009"
	return []object{{"type": "key", "id": "keyboard", "actions": []object{
		{"type": "keyDown", "value": control}, {"type": "keyDown", "value": "a"}, {"type": "keyUp", "value": "a"}, {"type": "keyUp", "value": control},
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
