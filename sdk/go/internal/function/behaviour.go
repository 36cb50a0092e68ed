package function

import "encoding/json"

// SafeDefaults is the only value of a function's Defaults.
const SafeDefaults = "safe"

// behaviour is what Defaults: "safe" means for a function. The definition of each version records
// the choice, so code that also serves an older version gives its runs their original behaviour.
type behaviour struct {
	// A replay that finds a probable rename opens an incident, instead of logging a warning.
	pausesAtRename bool
}

func behaviourOf(defaults string) behaviour {
	if defaults != SafeDefaults {
		return behaviour{}
	}
	return behaviour{pausesAtRename: true}
}

// storedDefaults returns the choice in a deployed definition, which can also be of another kind.
func storedDefaults(definition json.RawMessage) string {
	var stored struct {
		Do []struct {
			Function struct {
				Call string
				With struct{ Defaults string }
			}
		}
	}
	err := json.Unmarshal(definition, &stored)
	if err != nil || len(stored.Do) == 0 || stored.Do[0].Function.Call != "pawl.code" {
		return ""
	}
	return stored.Do[0].Function.With.Defaults
}
