package cyphertest

import (
	"fmt"
	"os"
	"strconv"

	"graticule/graphstore"
)

// pageCacheVariable names the environment variable that sets the page cache of test databases, in bytes. With 1,
// every change is packed and every read loads its page.
const pageCacheVariable = "TEST_PAGE_CACHE"

func openStore() (*graphstore.Store, error) {
	text := os.Getenv(pageCacheVariable)
	if text == "" {
		return graphstore.OpenMemory()
	}
	bytes, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", pageCacheVariable, err)
	}
	return graphstore.OpenMemoryWith(graphstore.NewPageCache(bytes))
}
