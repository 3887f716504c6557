package main

import (
	"context"
	"log"

	"github.com/hashicorp/terraform-plugin-framework/providerserver"

	"graticule/terraform/provider/internal/provider"
)

func main() {
	options := providerserver.ServeOpts{Address: "graticule.local/graticule/graticule"}
	if err := providerserver.Serve(context.Background(), provider.New, options); err != nil {
		log.Fatal(err)
	}
}
