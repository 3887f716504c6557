# One site of test_standby.py. The provider connects as the environment says.

terraform {
  required_providers {
    graticule = { source = "graticule.local/graticule/graticule" }
  }
}

variable "databases" {
  type = any
}

variable "system" {
  type    = any
  default = {}
}

resource "graticule_database" "all" {
  for_each = var.databases

  name                   = each.key
  primaries              = 1
  read_only              = try(each.value.read_only, false)
  deletion_protection    = try(each.value.protected, true)
  archive_uri            = try(each.value.archive, null)
  archive_retention_days = try(each.value.days, null)
  archive_recipients     = try(each.value.recipients, null)
  seed_uri               = try(each.value.seed, null)
  seed_restore_until     = try(each.value.until, null)
  pull_uri               = try(each.value.pull, null)
  promote                = try(each.value.promote, null)
}

resource "graticule_system_archive" "all" {
  for_each = var.system

  archive_uri        = each.value.archive
  archive_recipients = try(each.value.recipients, null)
}
