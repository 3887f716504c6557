// Package rollout is `graticule rollout`. It compares the update scripts that the Terraform modules publish under
// servers/ with what the machines report under status/. It reads only the bucket, so it needs no route into the
// cluster's network and shows servers that are down. docs/format/rollout.md describes the objects.
package rollout
