package function

import (
	"go/version"
	"runtime"
	"strings"
)

// runtimeName is in each turn and each defect, so that the cluster can notice a change of runtime.
var runtimeName = func() string {
	release, _, _ := strings.Cut(runtime.Version(), " ") // Experiments can follow.
	return "Go " + strings.TrimPrefix(version.Lang(release), "go")
}()

// defectData is the data of the error of a defective function.
type defectData struct {
	*changedArguments
	Runtime string `json:"runtime"`
}
