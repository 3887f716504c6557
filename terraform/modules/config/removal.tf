# Which servers a plan takes away, and whether that is safe. A module cannot read its own earlier state, so the caller
# says which servers exist by looking at what it has created.

locals {
  staying = { for name, s in local.servers : name => s if !contains(var.removed_servers, name) }

  existing_primaries = [for name in var.existing_servers : name if can(regex("-primary-\\d+$", name))]
  unnamed_primaries = [
    for name in local.existing_primaries : name if !contains(keys(local.servers), name) && !contains(var.removed_servers, name)
  ]
  # New servers that know of no running one would bootstrap a second, empty cluster.
  keeps_a_primary = length(local.existing_primaries) == 0 || length(setintersection(local.existing_primaries, keys(local.staying))) > 0
}
