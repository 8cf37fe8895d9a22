// Checks the dashboard on standard input against Grafana's schema. Unknown fields are errors.
package main

import (
	"io"
	"log"
	"os"

	"github.com/grafana/grafana-foundation-sdk/go/cog/plugins"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

func main() {
	plugins.RegisterDefaultPlugins()
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	var parsed dashboard.Dashboard
	// For a valid dashboard, the library returns an empty list of errors instead of nil.
	if err := parsed.UnmarshalJSONStrict(text); err != nil && err.Error() != "" {
		log.Fatal(err)
	}
	if err := parsed.Validate(); err != nil {
		log.Fatal(err)
	}
}
